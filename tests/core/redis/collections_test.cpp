// The sizes and indexes that the collections keep while they change.
#include <algorithm>
#include <gtest/gtest.h>

#include "core/base/random.hpp"
#include "core/redis/commands/transaction_buffer.hpp"

namespace redis {
namespace {

std::string random_text(base::Random& random) {
  constexpr std::size_t kLengths[] = {0, 15, 16, 127, 128};
  return std::string(kLengths[random.below(std::size(kLengths))], static_cast<char>('a' + random.below(8)));
}

void expect_exact_sizes(const Value& value) {
  const auto bytes = encode(value);
  ASSERT_EQ(encoded_size(value), bytes.size());
  ASSERT_EQ(decode(bytes), value);
  ASSERT_EQ(memory_of(value), memory_of(decode(bytes)));
  ASSERT_STREQ(type_of_encoded(bytes), type_of(value));
}

template <class Kind>
auto in_rank_order(const Kind& collection) {
  std::vector<typename Kind::Item> items;
  for (const auto* item : collection.ranked()) items.push_back(*item);
  return items;
}

TEST(RedisCollections, KnowTheirSizesAfterEveryChange) {
  base::Random random(1);
  List list;
  Hash hash;
  Set set;
  SortedSet sorted;
  for (int step = 0; step < 500 && !HasFailure(); ++step) {
    const auto text = random_text(random);
    const bool is_left = random.below(2) == 0;
    if (list.empty() || random.below(3) > 0) {
      list.insert(random.below(list.size() + 1), text);
      list.replace(random.below(list.size()), random_text(random));
      hash.set(text, random_text(random));
      set.insert(text);
      sorted.set(text, static_cast<double>(random.below(1'000)) / -7);
    } else {
      list.pop(is_left);
      list.remove(text, random.below(3), is_left);
      hash.erase(text);
      set.erase(text);
      sorted.erase(text);
    }
    for (const auto& value : {Value(list), Value(hash), Value(set), Value(sorted), Value(text)})
      expect_exact_sizes(value);
  }
}

TEST(RedisCollections, KeepTheirRanksThroughFewAndManyChanges) {
  base::Random random(2);
  Set set;
  SortedSet sorted;
  for (const int changes : {1, 1, 5, 256, 257, 1, 600, 20, 1}) {
    for (int i = 0; i < changes; ++i) {
      sorted.set(random_text(random), static_cast<double>(random.below(4)));
      set.insert(random_text(random));
      if (random.below(2) == 0) sorted.erase(random_text(random));
      if (random.below(2) == 0) set.erase(random_text(random));
    }
    // A copy builds its own index.
    EXPECT_EQ(in_rank_order(sorted), in_rank_order(SortedSet(sorted)));
    EXPECT_EQ(in_rank_order(set), std::vector(set.begin(), set.end()));
    for (const auto& item : sorted) EXPECT_EQ(sorted.ranked()[sorted.rank_of(item.first)], &item);
  }
}

TEST(RedisCollections, ChangeNoSavedStateOfABuffer) {
  TransactionBuffer buffer;
  buffer.assume("set", Set{"a"}, lock::Revision(1));
  const auto saved = buffer.saved();
  buffer.edit("set", Set(), [](Value& value) { return base::get<Set>(value).insert("b"); });
  EXPECT_EQ(*buffer.read("set").value, Value(Set{"a", "b"}));
  buffer.restore(saved);
  EXPECT_EQ(*buffer.read("set").value, Value(Set{"a"}));
}

}  // namespace
}  // namespace redis
