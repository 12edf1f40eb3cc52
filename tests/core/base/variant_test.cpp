#include "core/base/variant.hpp"

#include <gtest/gtest.h>
#include <memory>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

#include "core/base/overload.hpp"

namespace base {
namespace {

using Text = Variant<std::int64_t, std::string, std::vector<int>>;

// Longer than a string's internal buffer, so that AddressSanitizer sees a wrong lifetime.
const std::string kLongText(100, 'x');

struct ThrowsWhenCopied {
  ThrowsWhenCopied() = default;
  ThrowsWhenCopied(ThrowsWhenCopied&&) = default;
  ThrowsWhenCopied(const ThrowsWhenCopied&) { throw std::runtime_error("copied"); }
};

TEST(Variant, StartsWithItsFirstAlternativeValueInitialized) {
  const Text text;
  EXPECT_EQ(text.index(), 0u);
  EXPECT_EQ(get<std::int64_t>(text), 0);
}

TEST(Variant, GivesAccessOnlyToTheAlternativeThatItHolds) {
  Text text = kLongText;
  EXPECT_TRUE(holds_alternative<std::string>(text));
  EXPECT_FALSE(holds_alternative<std::int64_t>(text));
  EXPECT_EQ(*get_if<std::string>(&text), kLongText);
  EXPECT_EQ(get_if<std::int64_t>(&text), nullptr);
  EXPECT_EQ(get_if<std::string>(static_cast<Text*>(nullptr)), nullptr);
  EXPECT_THROW(get<std::int64_t>(text), CheckFailed);
  static_assert(std::is_same_v<decltype(get_if<std::string>(&std::as_const(text))), const std::string*>);
}

TEST(Variant, ConvertsToAClassButNeverBetweenNumbers) {
  EXPECT_TRUE((holds_alternative<std::string>(Variant<bool, std::string>("text"))));
  const Variant<bool, Text> nested = kLongText;
  EXPECT_EQ(get<std::string>(get<Text>(nested)), kLongText);
  static_assert(!std::is_constructible_v<Text, double> && !std::is_constructible_v<Text, int>);
}

TEST(Variant, ComparesTheAlternativeAndItsValue) {
  EXPECT_EQ(Text(kLongText), Text(kLongText));
  EXPECT_NE(Text(kLongText), Text("other"));
  EXPECT_NE(Text(std::string()), Text(std::vector<int>()));
}

TEST(Variant, DestroysEachValueOnce) {
  const auto counted = std::make_shared<int>();
  {
    Variant<bool, std::shared_ptr<int>> first = counted;
    auto second = first;
    EXPECT_EQ(counted.use_count(), 3);
    auto third = std::move(second);
    EXPECT_EQ(counted.use_count(), 3);
    first = true;
    EXPECT_EQ(counted.use_count(), 2);
    first = third;
    EXPECT_EQ(counted.use_count(), 3);
    EXPECT_FALSE(third.emplace<bool>());
    EXPECT_EQ(counted.use_count(), 2);
  }
  EXPECT_EQ(counted.use_count(), 1);
}

TEST(Variant, MayBeAssignedItselfOrItsOwnValue) {
  Text text = kLongText;
  auto& same = text;
  text = same;
  text = std::move(same);
  text = get<std::string>(text);
  text = std::move(get<std::string>(text));
  EXPECT_EQ(text, Text(kLongText));
}

TEST(Variant, KeepsItsValueIfACopyThrows) {
  Variant<std::string, ThrowsWhenCopied> target = kLongText;
  const Variant<std::string, ThrowsWhenCopied> source = ThrowsWhenCopied();
  EXPECT_THROW(target = source, std::runtime_error);
  EXPECT_EQ(get<std::string>(target), kLongText);
}

TEST(Variant, IsVisitedWithItsConstnessAndValueCategory) {
  const Overload category{[](bool) { return "bool"; }, [](std::string&) { return "lvalue"; },
                          [](const std::string&) { return "const"; }, [](std::string&&) { return "rvalue"; }};
  Variant<bool, std::string> value = kLongText;
  EXPECT_STREQ(base::visit(category, value), "lvalue");
  EXPECT_STREQ(base::visit(category, std::as_const(value)), "const");
  EXPECT_STREQ(base::visit(category, std::move(value)), "rvalue");
}

TEST(Variant, AlignsItsStorageForEveryAlternative) {
  struct alignas(64) Wide {
    char byte;
  };
  static_assert(alignof(Variant<char, Wide>) == 64);
  const Variant<char, Wide> value = Wide{'w'};
  EXPECT_EQ(get<Wide>(value).byte, 'w');
}

}  // namespace
}  // namespace base
