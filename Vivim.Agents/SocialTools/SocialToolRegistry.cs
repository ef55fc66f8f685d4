using System.Text.Json;
using Vivim.Agents.Accounts;
using Vivim.Agents.Persistence;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Social.Content;
using Vivim.Social.Feeds;
using Vivim.Social.LinkCards;
using Vivim.Social.Messaging.Delegates;

namespace Vivim.Agents.SocialTools;

/// <summary>All tools that work for an identity. Immutable.</summary>
internal sealed class SocialToolRegistry
{
    /// <summary>Whose turns an act takes, since no caller waits for it at an address.</summary>
    public const string Origin = "agents";

    private readonly IChain chain;

    public SocialToolRegistry(
        IChain chain, ISocialReader social, IPostFileStore files, ILinkCards cards, IMessenger messenger, IFriendRequests friends,
        AgentStore store)
    {
        this.chain = chain;
        var sender = new DurableSender(chain, store);
        All =
        [
            .. new ReadingTools(chain, social).Create(),
            .. new PostTools(chain, social, files, cards, sender).Create(),
            .. new RelationTools(chain, sender, friends).Create(),
            .. new MessageTools(messenger).Create(),
        ];
    }

    public IReadOnlyList<SocialTool> All { get; }

    public SocialTool? Find(string name) => All.FirstOrDefault(tool => tool.Name == name);

    /// <inheritdoc cref="SocialTool.Bind"/>
    public Tool Bind(SocialTool tool, Func<JsonElement, string, CancellationToken, Task<string>> runAs) =>
        tool.Bind(chain, runAs);
}
