//! Request labels, for labs in which no message shows what was requested.

use super::super::scene::Rect;
use super::{LABEL, Sheet};
use lightcone_tables::Value;
use lightcone_trace::{Act, Kind, RecordId};

impl Sheet<'_> {
    /// Labels each visible request with its operation and first argument.
    pub(super) fn draw_request_words(&mut self) {
        if !self.run.scenario().lab.spec().diagram.label_requests {
            return;
        }
        let all = self.drawn();
        for &(id, record) in all.iter().filter(|(_, record)| record.kind == Kind::Request) {
            let Some(text) = self.request_words(id).filter(|_| !self.is_ahead(id)) else { continue };
            let (w, h) = self.ground(&text, LABEL);
            let (x, y) = self.place_of(id);
            let over = y - self.r * 2.0 - h;
            // Above the request's mark, or beside it.
            let level = y - self.r * 2.0 - h / 2.0;
            let aside = self.r + 3.0;
            let places = [
                (x - w / 2.0, over),
                (x - 4.0, over),
                (x - w + 4.0, over),
                (x + aside, level),
                (x - aside - w, level),
                (x - w / 2.0, over - h),
            ];
            let Some(rect) = self.room.place(places.map(|(x, y)| Rect { x, y, w, h })) else { continue };
            let alpha = self.alpha(self.cone(id), false);
            self.write(rect, text, LABEL, Self::word_ink(record.node), alpha);
        }
    }

    fn request_words(&self, id: RecordId) -> Option<String> {
        let Some(Act::Request(request)) = self.run.act_of(id) else { return None };
        let first = request.operation.args.first()?;
        let said = match request.args.value(request.operation.args, first.name) {
            Value::Text(text) => text,
            Value::Json(json) => json.shown(),
            _ => return None,
        };
        Some(format!("{} {said}", request.operation.name))
    }
}
