//! Keeps components that the first picture does not need out of the first download.

/// Like `html!` with one component, whose code moves into the part `details`. It appears once that
/// part has arrived. Defer each component in only one place.
macro_rules! deferred {
    (<$component:ident $($rest:tt)*) => {{
        #[lightcone_split::split_point("details")]
        fn mount(child: yew::virtual_dom::VChild<$component>) -> yew::Html {
            child.into()
        }
        if $crate::platform::has_part(lightcone_model::page::parts::Part::DETAILS) {
            mount(yew::html_nested!(<$component $($rest)*))
        } else {
            yew::Html::default()
        }
    }};
}
