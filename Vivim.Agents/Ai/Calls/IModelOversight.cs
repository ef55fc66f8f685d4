using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.Calls;

/// <summary>The emergency stop and the decision log, as <see cref="ModelGate"/> needs them. Thread-safe.</summary>
internal interface IModelOversight
{
    /// <summary>Throws AGENTS_STOPPED unless the order may begin a call right now.</summary>
    Task RequirePermit(CallOrder order, CancellationToken cancellation);

    /// <summary>Links a token to the next stop that covers the order.</summary>
    CancellationTokenSource CancelOnStop(CallOrder order, CancellationToken cancellation);

    /// <summary>Logs calls that are about to leave, or throws AGENTS_STOPPED.</summary>
    Task LogCalls(CallOrder order, IReadOnlyList<AiCall> calls);

    /// <summary>Logs what calls have cost.</summary>
    Task LogCosts(CallOrder order, IReadOnlyList<AiCall> calls);
}
