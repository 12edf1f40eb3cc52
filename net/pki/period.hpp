// The validity period of a certificate.
#pragma once

#include <chrono>
#include <string>

namespace pki {

using Time = std::chrono::sys_seconds;
using std::chrono::days;

struct Period {
  Time not_before;
  Time not_after;
};

// Returns the wall-clock time, which certificate validity refers to.
Time wall_now();

// These require the time of a certificate or of the clock: fmt throws if the year does not fit an int.
// Returns the UTC time, such as `2027-06-01T09:26:53Z`.
std::string timestamp_of(Time time);
// Returns the UTC date, such as `2027-06-01`.
std::string date_of(Time time);

}  // namespace pki
