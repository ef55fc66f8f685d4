using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Governance;

/// <summary>
/// The latest executed proposals that address operators: worker orders and stops. The chain only publishes them.
/// </summary>
public static class OperatorOrders
{
    /// <summary>How many the state keeps.</summary>
    public const int MaxCount = 32;

    /// <summary>Lists the proposals' ids, in the order of their execution.</summary>
    public static List<ulong> Read(IStateReader state) =>
        state.ReadList(GovernanceKey.Orders, static (ref CanonicalReader reader) => reader.U64());

    internal static void Add(WriteSet state, ulong proposalId) => state.WriteList<ulong>(
        GovernanceKey.Orders, [.. Read(state).Append(proposalId).TakeLast(MaxCount)], static (id, writer) =>
            writer.U64(id));
}
