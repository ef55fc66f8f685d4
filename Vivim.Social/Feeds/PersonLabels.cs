using Vivim.Protocol.Keys;
using Vivim.Social.Projections;
using Vivim.Social.Tables;

namespace Vivim.Social.Feeds;

/// <summary>Reads the labels on persons, which a profile does not show. Thread-safe.</summary>
public sealed class PersonLabels
{
    private readonly FeedStore store;

    internal PersonLabels(FeedStore store) => this.store = store;

    /// <summary>Whether a labeler that the operator follows has labeled a person, with any value.</summary>
    public Task<bool> HasAny(Viewer viewer, Did person, CancellationToken cancellation) => store.Read(
        viewer.Origin, feeds => viewer.Filter.Labelers.Any(labeler => HasLabeled(feeds, labeler, person)), cancellation);

    private static bool HasLabeled(FeedConnection feeds, Did labeler, Did person) => feeds.Query(
        "SELECT EXISTS (SELECT 1 FROM label WHERE target = $0 AND labeler = $1)",
        row => row.GetBoolean(0),
        feeds.Find(person.Identifier),
        feeds.Find(labeler.Identifier))[0];
}
