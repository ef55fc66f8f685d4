using System.Data.Common;
using System.Text.Json;
using Vivim.Actors.Telemetry;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Ai.ToolServers;

/// <summary>
/// Runs servers' tools. Each call reads its approval anew, and compares it with what the server shows in the call's own
/// session. So it does not matter how old the toolbox is that the caller holds. Thread-safe.
/// </summary>
internal sealed class ServerCalls(ServerWatch watch, ActivityMeter meter)
{
    private const int MaxErrorLength = 500;

    public Tool CreateTool(ToolServer server, ServerTool approved) => new(
        approved.Name,
        approved.Description,
        JsonElement.Parse(approved.ArgumentsSchema),
        (arguments, _, cancellation) => Run(server.Name, approved, arguments, cancellation))
    {
        Effect = approved.Approval.Effect,
        Timeout = TimeSpan.FromMilliseconds(server.TimeoutMs),

        // MCP has no idempotency keys.
        IsIdempotent = approved.Approval.Effect == ToolEffect.None,
        DependsOnOthers = true,
    };

    /// <exception cref="NothingDoneException">The call was not sent, or the server says that it has failed.</exception>
    /// <exception cref="CallRefusedException">TOOL_FAILED: the server may have acted.</exception>
    private async Task<string> Run(string server, ServerTool approved, JsonElement arguments, CancellationToken cancellation)
    {
        var hasFailed = true;
        try
        {
            await using var session = await OpenChecked(server, approved, cancellation);
            var answer = await session.Call(approved.OwnName, arguments, cancellation);
            hasFailed = answer.IsError;
            return answer.IsError
                ? throw new NothingDoneException($"the server reports an error: {PrintableText.Of(answer.Text, MaxErrorLength)}")
                : answer.ToJson();
        }
        finally
        {
            meter.Count(hasFailed);
        }
    }

    private async Task<ServerSession> OpenChecked(string server, ServerTool approved, CancellationToken cancellation)
    {
        try
        {
            var (session, shown) = await watch.Open(await RequireApproval(server, approved, cancellation), cancellation);
            if (shown.Exists(tool => tool.Hash == approved.Hash)) return session;
            await session.DisposeAsync();
            throw ServerToolName.RefuseUnapproved(approved.Name);
        }
        catch (Exception e) when (e is CallRefusedException or DbException)
        {
            throw new NothingDoneException(e.Message, e);
        }
    }

    /// <summary>The caller's right to call rests on the approval's terms, so those must be unchanged too.</summary>
    private async Task<ToolServerRecord> RequireApproval(string server, ServerTool approved, CancellationToken cancellation)
    {
        await watch.Refresh(cancellation);
        return watch.Servers.GetValueOrDefault(server)?.Record is { } record && record.Server.Tools.Any(HasSameTerms)
            ? record
            : throw ServerToolName.RefuseUnapproved(approved.Name);

        bool HasSameTerms(ServerTool stored) => stored.Hash == approved.Hash
            && stored.Approval.Effect == approved.Approval.Effect
            && (stored.Approval.IsForAssistants || !approved.Approval.IsForAssistants);
    }
}
