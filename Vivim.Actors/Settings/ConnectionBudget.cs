namespace Vivim.Actors.Settings;

/// <summary>A pool of PostgreSQL connections. A node opens each once, and none can borrow from another.</summary>
public enum ConnectionPool
{
    /// <summary>The journals without a reserve, and the registry of nodes.</summary>
    General,

    /// <summary>The tables of all parts.</summary>
    Tables,

    /// <summary>The reserve for the validators' journal.</summary>
    Consensus,

    /// <summary>The reserve for the signer rows.</summary>
    Signer,
}

/// <summary>Divides a node's PostgreSQL connections among its pools, so that no load keeps a validator from voting.</summary>
/// <param name="Total">The most connections that the node holds.</param>
public sealed record ConnectionBudget(int Total = 50)
{
    /// <summary>The smallest budget.</summary>
    public const int Minimum = 20;

    /// <summary>The connections outside the pools: for the node's name, a cluster's founding, and the primary's check.</summary>
    public const int Unpooled = 3;

    /// <summary>The journal writes three batches at once, and also recovers and deletes.</summary>
    private const int Consensus = 4;

    /// <summary>One for each thread of the validators.</summary>
    private const int Signer = 2;

    private int Unreserved => Total - Unpooled - Consensus - Signer;

    /// <summary>Returns the most connections of a pool.</summary>
    public int GetSize(ConnectionPool pool) => pool switch
    {
        ConnectionPool.Consensus => Consensus,
        ConnectionPool.Signer => Signer,
        ConnectionPool.General => Unreserved / 2,
        _ => Unreserved - (Unreserved / 2),
    };
}
