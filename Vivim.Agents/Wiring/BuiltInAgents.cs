using Microsoft.Extensions.Logging;
using Vivim.Actors.Parts;
using Vivim.Actors.Residents;
using Vivim.Agents.Accounts;
using Vivim.Agents.Ai.Embeddings;
using Vivim.Agents.Moderation;
using Vivim.Agents.Persistence;
using Vivim.Agents.Reputation;
using Vivim.Chain.Queries;
using Vivim.Chain.Trust.Queries;
using Vivim.Protocol.Keys;
using Vivim.Social.Feeds;
using Vivim.Social.Review;

namespace Vivim.Agents.Wiring;

/// <summary>Builds the behaviors of the moderation and reputation agents, and what those observe.</summary>
internal sealed class BuiltInAgents(PartContext node, AgentStore store, IChain chain)
{
    public ReputationQueries CreateReputationQueries(ScoreQueries scores, IConductIndex conduct, IResidents residents)
    {
        var settings = ReputationSettings.From(node.Settings);
        var accounts = new AccountReader(chain, conduct);
        var trust = new TrustSurvey(settings, accounts, scores, residents, ListAgents, node.Clock, node.Stopping);
        var rings = new RingSearch(chain, settings.Budget, node.Clock, node.Loggers.CreateLogger<RingSearch>(), node.Stopping);
        return new ReputationQueries(chain, scores, accounts, trust, rings, node.Clock);
    }

    public ModerationBehavior CreateModeration(
        IPostIndex posts, IContentReview review, ReputationQueries reputation, Embedder embedder)
    {
        var settings = ModerationSettings.From(node.Settings);

        // The built-in classifiers keep their own model, whichever serves the node's embeddings.
        if (settings.Classifiers is null && embedder.Files != EmbeddingModelFiles.BuiltIn)
        {
            embedder = node.Own(new Embedder(EmbeddingModelFiles.BuiltIn, node.Meter, node.Loggers.CreateLogger<Embedder>()));
        }

        return ModerationBehavior.Create(chain, posts, review, reputation, store, settings, embedder, node.Clock);
    }

    private Task<HashSet<Did>> ListAgents(CancellationToken cancellation) =>
        store.Read(tables => tables.Keys.List().Select(key => ChainAccount.DeriveDid(key.PublicKey)).ToHashSet(), cancellation);
}
