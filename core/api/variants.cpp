// The copy, move, destructor and comparison of the large variants, compiled once.
#include "core/api/admin.hpp"
#include "core/api/command.hpp"
#include "core/api/event.hpp"
#include "core/api/policy.hpp"
#include "core/api/reply.hpp"

template struct base::VariantOperations<lock::Operation>;
template struct base::VariantOperations<lock::Command>;
template struct base::VariantOperations<lock::Query>;
template struct base::VariantOperations<lock::Request>;
template struct base::VariantOperations<lock::Reply>;
template struct base::VariantOperations<lock::Admin>;
template struct base::VariantOperations<lock::Event>;
template struct base::VariantOperations<lock::PolicyChange>;
