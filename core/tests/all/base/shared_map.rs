use lightcone_base::random::Rng;
use lightcone_base::shared_map::SharedMap;
use std::collections::BTreeMap;

#[test]
fn a_map_and_its_earlier_clones_behave_like_ordinary_maps() {
    let mut rng = Rng::new(1);
    let mut map = SharedMap::default();
    let mut model = BTreeMap::new();
    let mut clones = Vec::new();
    for value in 0..6_000 {
        let key = rng.range(0, 2_000);
        match rng.range(0, 400) {
            0 => {
                map.retain(|other, _| other % 7 != key % 7);
                model.retain(|other, _| other % 7 != key % 7);
            }
            1 => {
                map.values_mut().for_each(|value| *value += 1);
                model.values_mut().for_each(|value| *value += 1);
            }
            2..120 => {
                *map.get_or_insert_with(key, || value) += 1;
                *model.entry(key).or_insert(value) += 1;
            }
            120..280 => assert_eq!(map.insert(key, value), model.insert(key, value)),
            _ => assert_eq!(map.remove(&key), model.remove(&key)),
        }
        assert_eq!((map.get(&key), map.len()), (model.get(&key), model.len()));
        if value % 20 == 0 {
            let later = model.range(key + 1..).map(|(key, _)| key);
            assert!(map.keys_after(&key).eq(later));
            clones.push((map.clone(), model.clone()));
        }
    }
    // These are several blocks.
    assert!(clones.iter().any(|(map, _)| map.len() > 500));
    assert!(clones.iter().all(|(map, model)| map.iter().eq(model)));
    for [(map, model), (later_map, later_model)] in clones.array_windows() {
        let gone = model
            .iter()
            .filter(|(key, value)| later_model.get(key) != Some(value));
        assert!(
            (map.entries_not_in(later_map)
                .map(|(key, value)| (key, value)))
            .eq(gone)
        );
    }
}
