using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Tools;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Definitions;
using Vivim.Agents.Forms.V1;
using Vivim.Agents.Persistence;
using Vivim.Agents.Runtime;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Grants;

/// <summary>
/// Makes a grant an agent, so that its acts pass the same gate, log and stop. That agent decides nothing, and signs
/// with a device's key for the grant's owner.
/// </summary>
internal sealed class DelegateProfile(GrantRuntime runtime, GrantRecord record)
{
    /// <summary>The kind of all of a delegate's tasks.</summary>
    public const string Capability = "delegate";

    private static readonly JsonElement LoggedArguments = ToolArguments.CreateSchema(
        new { hash = ToolArguments.Text() }, "hash");

    private Grant Grant => record.Grant;

    public AgentProfile Create()
    {
        var definition = new AgentDefinition(Grant.Id)
        {
            Behavior = CustomBehavior.BehaviorName,
            Level = Grant.Level,
            Interval = Timeout.InfiniteTimeSpan,
            Instructions = "",
            Tools = Grant.Tools,
            Capabilities = [Capability],
            CriticalTools = [],
            IsOnDemand = true,
            Model = AgentDefinition.Rules,
            DailyBudgetMicros = 0,
            MaxTokens = 0,

            // The grant's own limit refuses a call before it is logged.
            MaxActsPerHour = int.MaxValue,
            Weight = 1,
            ApprovalTimeoutMs = runtime.Settings.ApprovalTimeoutMs,
            VoteTimeoutMs = 0,
            DelayMs = runtime.Settings.DelayMs,
        };
        var context = new AgentContext(
            Grant.Id, _ => throw new NotSupportedException("a delegate's key is opened for one act"));
        var tools = new Lazy<Toolbox>(
            () => new Toolbox(runtime.Tools.All.Select(Bind), runtime.Agents.Clock, runtime.Agents.Log));
        return new AgentProfile(definition, new CustomBehavior(definition), context, tools);
    }

    /// <summary>An undo would put arguments into the log, and only the owner may order an act.</summary>
    private Tool Bind(SocialTool tool) =>
        runtime.Tools.Bind(tool, (logged, digest, cancellation) => Run(tool, logged, digest, cancellation)) with
        {
            Arguments = LoggedArguments,
            Undo = null,
        };

    private async Task<string> Run(SocialTool tool, JsonElement logged, string digest, CancellationToken cancellation)
    {
        var owner = Did.Parse(Grant.Owner);
        var hasSent = await runtime.Agents.Store.Read(
            tables => tables.Transactions.Find(digest) is not null, cancellation);
        try
        {
            // Not every act needs a signature. Asking the pool first brings this node's ledger up to date.
            await runtime.Chain.Sending.Nonces(SocialToolRegistry.Origin, owner, cancellation);
            await runtime.RequireDevice(Grant, SocialToolRegistry.Origin, cancellation);
            var (json, sealedKey) = await runtime.Agents.Store.Read(tables => Load(tables, digest), cancellation);
            var request = new DelegateRequest(tool, tool.ParseArguments(json), Key: "");
            if (!JsonElement.DeepEquals(logged, JsonElement.Parse(request.ToLoggedCall(record).Arguments)))
            {
                throw new NothingDoneException("the stored arguments are not those of the decision");
            }

            using var key = runtime.Agents.Keys.Unseal(sealedKey);
            var call = new SocialCall(new Reader(owner, SocialToolRegistry.Origin), request.Arguments)
            {
                Account = new ChainAccount(runtime.Chain, key, runtime.Agents.Clock) { Did = owner },
                Key = digest,
            };
            return (await tool.Run(call, cancellation)).GetRawText();
        }
        catch (CallRefusedException e) when (!hasSent && !DurableSender.MayStillCommit(e))
        {
            throw new NothingDoneException(e.Message, e);
        }
    }

    private (string Arguments, SealedKey Key) Load(AgentTables tables, string digest)
    {
        GrantCore.RequireLive(tables.Grants.Find(Grant.Id), tables.NowMs);
        var arguments = tables.Requests.FindArguments(Grant.Id, digest)
            ?? throw new NothingDoneException("the decision was closed before its call");
        return (arguments, tables.Keys.Find(Grant.Id) ?? throw ErrorReason.GrantRevoked.Because());
    }
}
