// The maps of the state machine, compiled once.
#include "core/state/parts/state.hpp"

template class base::CowMap<lock::SessionId, lock::Session, 8>;
template class base::CowMap<lock::Token, lock::Hold, 8>;
template class base::CowMap<base::SharedString, lock::LockState, 8>;
template class base::CowMap<lock::Token, lock::Block, 8>;
template class base::CowMap<std::string, lock::RecordState, 16>;
template class base::CowMap<lock::SessionId, lock::Family>;
template class base::CowMap<std::string, lock::KeyState, 16>;
template class base::CowMap<lock::Token, std::vector<lock::SessionId>>;
template class base::CowMap<std::uint64_t, base::Bytes>;
template class base::CowMap<std::string, lock::WaitQueue>;
template class base::CowMap<std::string, lock::Job, 8>;
template class base::CowMap<std::string, lock::PoolMember, 16>;
template class base::CowMap<std::string, std::vector<std::string>>;
