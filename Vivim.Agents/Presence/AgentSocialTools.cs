using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Agents.Definitions;
using Vivim.Agents.Events;
using Vivim.Agents.Exchanges;
using Vivim.Agents.SocialTools;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Feeds;

namespace Vivim.Agents.Presence;

/// <summary>The social tools as an agent has them: under its own DID and name, and within its guards. Immutable.</summary>
internal sealed class AgentSocialTools(
    SocialToolRegistry registry,
    IChain chain,
    ProfilePublisher profiles,
    ExchangeGuard exchanges,
    Inboxes inboxes,
    TimeProvider clock)
{
    private const string InboxDescription =
        "Reads your new replies, mentions, reactions, followers and friend requests, oldest first. "
        + "None comes again once you have answered it, or have ended a task without answering any.";

    private const string AnswerDescription =
        "Sends a private message, marked as an AI's. To answer one, send to the task's actor. Their reply is a new task.";

    public IEnumerable<Tool> Bind(AgentDefinition agent, AgentContext context) => registry.All.Select(tool =>
        registry.Bind(tool, (json, key, cancellation) => Run(agent, context, tool, json, key, cancellation)) with
        {
            Description = tool.Name switch
            {
                SocialToolNames.ReadNotifications when agent.PollsInbox => InboxDescription,
                SocialToolNames.SendMessage when agent.WakesOn.HasMessages => AnswerDescription,
                _ => tool.Description,
            },
            Screen = (json, cancellation) => Screen(agent, context, tool, json, cancellation),
        });

    private async Task Screen(
        AgentDefinition agent, AgentContext context, SocialTool tool, JsonElement json, CancellationToken cancellation)
    {
        var call = await CreateCall(agent, context, tool, json, cancellation);
        if (tool.Name == SocialToolNames.CreatePost) await exchanges.Check(agent, call, cancellation);
    }

    private async Task<string> Run(
        AgentDefinition agent,
        AgentContext context,
        SocialTool tool,
        JsonElement json,
        string key,
        CancellationToken cancellation)
    {
        try
        {
            var call = await CreateCall(agent, context, tool, json, cancellation) with { Key = key };

            // The profile goes first, so that nothing is done without the AI mark.
            if (tool.Effect != ToolEffect.None) await profiles.Publish(agent, cancellation);
            if (tool.Name == SocialToolNames.CreatePost) return await Post(agent, tool, call, cancellation);
            return (await tool.Run(call, cancellation)).GetRawText();
        }
        catch (CallRefusedException e) when (!DurableSender.MayStillCommit(e))
        {
            throw new NothingDoneException(e.Message, e);
        }
    }

    private async Task<string> Post(AgentDefinition agent, SocialTool tool, SocialCall call, CancellationToken cancellation)
    {
        await exchanges.Admit(agent, call, cancellation);
        try
        {
            return (await tool.Run(call, cancellation)).GetRawText();
        }
        catch (NothingDoneException)
        {
            await exchanges.Revoke(call);
            throw;
        }
    }

    private async Task<SocialCall> CreateCall(
        AgentDefinition agent, AgentContext context, SocialTool tool, JsonElement json, CancellationToken cancellation)
    {
        var account = new ChainAccount(chain, await context.OpenKey(cancellation), clock);
        return new SocialCall(new Reader(account.Did, SocialToolRegistry.Origin), tool.ParseArguments(json.GetRawText()))
        {
            Account = account,
            MaxResultBytes = ResultPages.AgentBytes,
            ReadInbox = agent.PollsInbox ? (page, token) => inboxes.ReadPage(context, page, token) : null,
        };
    }
}
