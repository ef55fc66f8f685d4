namespace Vivim.Agents.Ai.Turns;

/// <summary>What becomes of a model's tool calls in one turn. Calls come one by one, and an exception ends the turn.</summary>
public interface IToolHandler
{
    /// <summary>Decides whether a call may run unasked. It sees every call, also one of a tool that does not exist.</summary>
    /// <returns>Null to run it. Otherwise the call is refused or kept as a proposal, and the model is told this.</returns>
    string? Review(ModelToolCall wanted);

    /// <summary>Runs a call that has passed its review, and returns what the model is told.</summary>
    Task<string> Run(ModelToolCall wanted, CancellationToken cancellation);

    /// <summary>Follows the last call of an answer, so that its proposals are stored together.</summary>
    /// <returns>Whether the model goes on.</returns>
    Task<bool> EndRound(CancellationToken cancellation);
}
