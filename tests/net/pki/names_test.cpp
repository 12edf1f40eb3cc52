#include "net/pki/names.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace pki_test {
namespace {

using testing::HasSubstr;

std::string fault_of(const std::string& name) {
  const auto checked = pki::check_client_name(name);
  return checked ? "" : checked.error();
}

TEST(NameOfAClient, IsPrintableAndNotReserved) {
  EXPECT_EQ(fault_of("alice"), "");
  EXPECT_EQ(fault_of("Zoë's laptop, 2nd/old"), "");
  EXPECT_EQ(fault_of(std::string(64, 'a')), "");
  EXPECT_THAT(fault_of(""), HasSubstr("use a name such as ci or alice"));
  EXPECT_THAT(fault_of("unix:alice"), HasSubstr("':' is reserved for the local users of a server"));
  for (const auto* reserved : {"@ops", "*", "everybody"})
    EXPECT_THAT(fault_of(reserved), HasSubstr("are reserved in access rules"));
  EXPECT_THAT(fault_of(std::string(65, 'a')), HasSubstr("has 65 bytes"));
  EXPECT_THAT(fault_of(" alice"), HasSubstr("starts or ends with a space"));
  EXPECT_THAT(fault_of("al\nice"), HasSubstr("control character"));
  EXPECT_THAT(fault_of("al\xC2\x9Bice"), HasSubstr("control character"));
  EXPECT_THAT(fault_of("al\xFFice"), HasSubstr("not valid UTF-8"));
}

}  // namespace
}  // namespace pki_test
