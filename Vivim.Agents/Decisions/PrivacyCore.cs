using System.Text;
using Google.Protobuf;
using Vivim.Protocol;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Decisions;

/// <summary>
/// Keeps private messages out of the log (docs/spec/decision-log.md#private-tasks). Whatever a model or a tool writes about
/// a message may quote it, so the log gets none of that, and only a salted hash of the call's arguments.
/// </summary>
internal static class PrivacyCore
{
    public const int SaltSize = 16;

    /// <summary>Whether a decision of a private task is in the form that the log has.</summary>
    public static bool IsConcealed(this Decision decision) => decision is { Task.IsPrivate: true, Salt.IsEmpty: true };

    /// <summary>The arguments as the log has them. The digest covers these, so an audit needs nothing private.</summary>
    public static string GetLoggedArguments(this Decision decision)
    {
        if (decision.Call is not { } call) return "";
        return decision.Salt.IsEmpty
            ? call.Arguments
            : $$"""{"hash":"{{Hash256.Of([.. decision.Salt.Span, .. Encoding.UTF8.GetBytes(call.Arguments)])}}"}""";
    }

    /// <summary>Returns the form for the log. A failed act's undo stays: no model has written it, and the audit checks it.</summary>
    public static Decision Conceal(this Decision decision) => decision.Salt.IsEmpty ? decision : new(decision)
    {
        Salt = ByteString.Empty,
        Call = decision.Call is { } call ? new ToolCall { Tool = call.Tool, Arguments = decision.GetLoggedArguments() } : null,
        Target = "",
        Reason = "",
        Note = "",
        Result = "",
        Undo = decision.IsRolledBack() ? decision.Undo : null,
    };

    /// <summary>Reverses <see cref="Conceal"/>. All else comes from the log, so no decision changes unlogged.</summary>
    public static Decision Reveal(this Decision logged, Decision whole)
    {
        var revealed = new Decision(logged)
        {
            Salt = whole.Salt,
            Call = logged.Call is { } call ? new ToolCall { Tool = call.Tool, Arguments = whole.Call?.Arguments ?? "" } : null,
            Target = whole.Target,
            Reason = whole.Reason,
            Note = whole.Note,
            Result = whole.Result,
            Undo = logged.Undo ?? whole.Undo,
        };
        return revealed.GetLoggedArguments() == logged.GetLoggedArguments() ? revealed : logged;
    }

    /// <summary>Whether the agent undoes the act by itself, because it has failed its verification.</summary>
    public static bool IsRolledBack(this Decision decision) => decision is { State: DecisionState.Failed, Undo: not null };
}
