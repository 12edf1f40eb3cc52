// The copy, move, destructor and comparison of the large variants, compiled once.
#include "core/lock/admin.hpp"
#include "core/lock/command.hpp"
#include "core/lock/event.hpp"
#include "core/lock/policy.hpp"
#include "core/lock/reply.hpp"
#include "core/lock/session.hpp"

template struct base::VariantOperations<lock::Operation>;
template struct base::VariantOperations<lock::Command>;
template struct base::VariantOperations<lock::Query>;
template struct base::VariantOperations<lock::Request>;
template struct base::VariantOperations<lock::Reply>;
template struct base::VariantOperations<lock::Admin>;
template struct base::VariantOperations<lock::Event>;
template struct base::VariantOperations<lock::Outcome>;
template struct base::VariantOperations<lock::PolicyChange>;
