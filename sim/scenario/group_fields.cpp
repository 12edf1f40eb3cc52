#include "sim/scenario/group_fields.hpp"

#include "core/api/placement.hpp"

namespace sim {

Order read_arrangement(const Field& field) {
  field.only({"spread", "replicas", "max", "split_above", "split_after", "merge_below", "merge_after",
              "replace_after", "manual", "split_keys", "split_size"});
  const auto number = [&](const char* key, std::int64_t least, std::int64_t most) {
    const auto f = field.find(key);
    return f ? std::optional(static_cast<std::uint32_t>(f->integer(least, most))) : std::nullopt;
  };
  const auto time = [&](const char* key) {
    const auto f = field.find(key);
    return f ? std::optional(std::chrono::ceil<lock::Millis>(f->duration())) : std::nullopt;
  };
  const auto manual = field.find("manual"), split_keys = field.find("split_keys");
  constexpr std::int64_t kMost = lock::kGroups - 1, kRateMax = 1'000'000'000;
  Order order;
  order.kind = Order::Kind::arrange;
  order.groups = number("spread", 1, kMost).value_or(1);
  order.steer = {manual ? std::optional(manual->truth()) : std::nullopt,
                 number("replicas", 1, lock::kVotersMax),
                 number("max", 1, kMost),
                 number("split_above", 1, kRateMax),
                 number("merge_below", 0, kRateMax),
                 time("split_after"),
                 time("merge_after"),
                 time("replace_after"),
                 split_keys ? std::optional(split_keys->truth()) : std::nullopt,
                 number("split_size", 2, kRateMax)};
  if (const auto sound = lock::check(lock::changed_policy({}, order.steer)); !sound)
    field.fail(sound.error());
  return order;
}

}  // namespace sim
