using Vivim.Protocol.Genesis;

namespace Vivim.Chain.Queries;

/// <summary>
/// The chain as the gateway and other parts see it. Queries answer with the chain's own types, and refuse with a
/// <c>CallRefusedException</c>. Costly work is done in turns between callers: a caller is an address, or the name of a part.
/// </summary>
public interface IChain
{
    /// <summary>What the chain has started from.</summary>
    GenesisFile Genesis { get; }

    /// <summary>What a wait for a commit must allow in addition on a mined chain. Zero on any other.</summary>
    TimeSpan FinalityTimeout => Genesis.Work?.FinalityTimeout ?? TimeSpan.Zero;

    /// <summary>Identities and their accounts.</summary>
    IdentityQueries Identities { get; }

    /// <summary>Who follows whom.</summary>
    GraphQueries Graph { get; }

    /// <summary>The state by its keys.</summary>
    StateQuery State { get; }

    /// <summary>The validators, and where they run.</summary>
    ValidatorQueries Validators { get; }

    /// <summary>Committed blocks and receipts.</summary>
    BlockQueries Blocks { get; }

    /// <summary>The blocks that are not final yet. Null unless the chain is mined.</summary>
    HeadQueries? Heads { get; }

    /// <summary>What became of a transaction.</summary>
    TransactionQuery Transactions { get; }

    /// <summary>Events from a cursor on, for subscribers and projections.</summary>
    EventQuery Events { get; }

    /// <summary>Where this node is.</summary>
    StatusQuery Status { get; }

    /// <summary>What a sender asks before it signs.</summary>
    SenderQueries Sending { get; }

    /// <summary>Takes transactions.</summary>
    Submissions Submissions { get; }

    /// <summary>Slows clients while the pool has a backlog.</summary>
    BackPressure BackPressure { get; }

    /// <summary>Who waits in the pool, for operators.</summary>
    PoolSenders Senders { get; }
}
