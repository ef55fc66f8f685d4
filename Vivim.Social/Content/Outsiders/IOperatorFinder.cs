using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Social.Content.Outsiders;

/// <summary>Leads from persons to their operators' nodes, which are the likeliest to hold their files. Thread-safe.</summary>
public interface IOperatorFinder
{
    /// <summary>Whether this node may dial operators.</summary>
    bool CanDial { get; }

    /// <summary>Lists the other operators that some persons have named on the chain, in the persons' order.</summary>
    Task<List<string>> ListOperators(IReadOnlyList<Did> persons, CancellationToken cancellation);

    /// <summary>Lists who has lately written to a person. Only the person's devices know who has attached a file.</summary>
    Task<List<Did>> ListSenders(string reader, CancellationToken cancellation);

    /// <summary>Lists an operator's nodes to which this node is connected.</summary>
    List<PeerId> ListPeers(string name);

    /// <summary>Dials an operator if the node may, and waits a few seconds at most.</summary>
    Task Connect(string name, CancellationToken cancellation);

    /// <summary>Connects briefly to more peers if the node may, and waits a few seconds at most.</summary>
    Task Explore(CancellationToken cancellation);
}
