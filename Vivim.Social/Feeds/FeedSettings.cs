using Vivim.Actors.Settings;
using Vivim.Actors.Workers;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Social.Projections;

namespace Vivim.Social.Feeds;

/// <summary>The sections <c>feeds</c> and <c>moderation</c> of hocon/vivim.conf, and the social workers' settings.</summary>
/// <param name="Labelers">The persons whose labels count at this node.</param>
/// <param name="Warn">The label values that only warn, unless a reader says otherwise. All others hide.</param>
/// <param name="Patience">How long a read waits for the projections.</param>
internal sealed record FeedSettings(
    IReadOnlyList<Did> Labelers,
    IReadOnlyList<string> Warn,
    TimeSpan Patience,
    WorkerConfig Posts,
    WorkerConfig Notifications,
    WorkerConfig Texts)
{
    /// <summary>The longest value of a label, in characters.</summary>
    public const int MaxLabelLength = 32;

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static FeedSettings From(SettingsReader reader)
    {
        const string labelers = "moderation.labelers", warn = "moderation.warn";
        return new FeedSettings(
            [.. reader.List(labelers).Select(Labeler)],
            [.. reader.List(warn).Select(Value)],
            reader.Duration("feeds.patience", TimeSpan.Zero, TimeSpan.FromSeconds(10)),
            ConfigOf(PostProjection.TypeName),
            ConfigOf(NotificationProjection.TypeName),
            ConfigOf(TextIndex.TypeName));

        Did Labeler(string text) => Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim
            ? did
            : throw reader.Wrong(labelers, text, "did:vivims, separated by commas");

        string Value(string text) =>
            ChosenName.IsValid(text, MaxLabelLength) ? text : throw reader.Wrong(warn, text, "values of labels, separated by commas");

        WorkerConfig ConfigOf(string type) => new WorkerSection(reader, type).ReadConfig();
    }
}
