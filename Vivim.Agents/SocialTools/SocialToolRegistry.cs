using System.Text.Json;
using Vivim.Actors.Workers;
using Vivim.Agents.Accounts;
using Vivim.Agents.Behaviors;
using Vivim.Agents.Persistence;
using Vivim.Ai.Tools;
using Vivim.Chain.Queries;
using Vivim.Messaging.Delegates;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Feeds;

namespace Vivim.Agents.SocialTools;

/// <summary>All tools that work for an identity. Immutable.</summary>
internal sealed class SocialToolRegistry
{
    /// <summary>Whose turns an act takes, since no caller waits for it at an address.</summary>
    public const string Origin = "agents";

    private readonly IChain chain;
    private readonly TimeProvider clock;

    public SocialToolRegistry(
        IChain chain,
        ISocialReader social,
        IPostFileStore files,
        IMessenger messenger,
        AgentStore store,
        TimeProvider clock)
    {
        this.chain = chain;
        this.clock = clock;
        var sender = new DurableSender(chain, store);
        All =
        [
            .. new ReadingTools(chain, social).Create(),
            .. new PostTools(chain, files, sender).Create(),
            .. new RelationTools(chain, sender).Create(),
            .. new MessageTools(messenger).Create(),
        ];
    }

    public IReadOnlyList<SocialTool> All { get; }

    public SocialTool? Find(string name) => All.FirstOrDefault(tool => tool.Name == name);

    /// <summary>Creates the tools with which an agent reads and acts under its own DID.</summary>
    public IEnumerable<Tool> Bind(AgentContext agent) =>
        All.Select(tool => Bind(tool, (arguments, key, cancellation) => RunAs(agent, tool, arguments, key, cancellation)));

    /// <inheritdoc cref="SocialTool.Bind"/>
    public Tool Bind(SocialTool tool, Func<JsonElement, string, CancellationToken, Task<string>> runAs) =>
        tool.Bind(chain, runAs);

    private async Task<string> RunAs(
        AgentContext agent, SocialTool tool, JsonElement json, string key, CancellationToken cancellation)
    {
        var account = new ChainAccount(chain, await agent.OpenKey(cancellation), clock);
        try
        {
            var arguments = tool.ParseArguments(json.GetRawText());
            if (tool.Effect != ToolEffect.None) await account.EnsureRegistered(cancellation);
            var call = new SocialCall(new Reader(account.Did, Origin), arguments)
            {
                Account = account,
                Key = key,
                MaxResultBytes = ResultPages.AgentBytes,
            };
            return (await tool.Run(call, cancellation)).GetRawText();
        }
        catch (CallRefusedException e) when (!DurableSender.MayStillCommit(e))
        {
            throw new NothingDoneException(e.Message, e);
        }
    }
}
