using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Tables;

namespace Vivim.Social.Feeds;

/// <summary>What a label does to a post for one reader.</summary>
public enum LabelEffect
{
    /// <summary>The post is left out.</summary>
    Hide,

    /// <summary>The post comes with a warning.</summary>
    Warn,

    /// <summary>The label is ignored.</summary>
    Show,
}

/// <summary>One person's preferences, together with the operator's choice of labelers.</summary>
public sealed class Viewer
{
    /// <summary>The name of the read mark of notifications.</summary>
    public const string ReadMark = "notifications";

    private static readonly Dictionary<string, NotificationKind> Kinds =
        Enum.GetValues<NotificationKind>().Skip(1).ToDictionary(kind => KebabCase.Of($"{kind}"));

    private static readonly Dictionary<string, LabelEffect> Effects =
        Enum.GetValues<LabelEffect>().ToDictionary(one => KebabCase.Of($"{one}"));

    private readonly Dictionary<string, LabelEffect> labels;

    internal Viewer(Did? person, IEnumerable<Preference> preferences, FeedSettings settings)
    {
        var byKind = preferences.ToLookup(preference => preference.Kind);
        labels = byKind[PreferenceKind.Label].ToDictionary(label => label.Name, label => Effects[label.Value]);
        foreach (var value in settings.Warn) labels.TryAdd(value, LabelEffect.Warn);
        HashSet<Did> blocked = [.. byKind[PreferenceKind.Block].Select(block => Did.Parse(block.Name))];
        HashSet<Did> muted = [.. blocked, .. byKind[PreferenceKind.Mute].Select(mute => Did.Parse(mute.Name))];
        // In data written by 0.1, persons may have hidden themselves.
        blocked.RemoveWhere(one => one == person);
        muted.RemoveWhere(one => one == person);
        Filter = new FeedFilter(muted, blocked, settings.Labelers, [.. labels.Keys.Where(value => EffectOf(value) != LabelEffect.Hide)])
        {
            Reader = person,
            HasMutedWord = byKind.Contains(PreferenceKind.MuteWord)
                ? new MutedWords(byKind[PreferenceKind.MuteWord].Select(word => word.Name)).AreIn
                : null,
            FollowedTags = [.. byKind[PreferenceKind.FollowTag].Select(tag => TagTable.KeyOf(tag.Name))],
        };
        Silenced = [.. byKind[PreferenceKind.Notify].Select(kind => Kinds[kind.Name])];
        ReadUpTo = byKind[PreferenceKind.Read].Select(mark => EventCursor.Parse(mark.Value)).SingleOrDefault();
    }

    /// <summary>The reader, for what only a person has.</summary>
    /// <exception cref="CallRefusedException">TOKEN_MISSING: the reader is a visitor.</exception>
    public Did RequirePerson() =>
        Filter.Reader ?? throw ErrorReason.TokenMissing.Because("this needs a token, as metadata 'authorization: Bearer TOKEN'");

    /// <summary>The address from which the person calls. Addresses take turns.</summary>
    public string Origin { get; internal init; } = "";

    /// <summary>The cursor of the newest notification that the person has read, on any device.</summary>
    public EventCursor ReadUpTo { get; }

    internal FeedFilter Filter { get; }

    internal IReadOnlyList<NotificationKind> Silenced { get; }

    /// <summary>What a label of a followed labeler does.</summary>
    public LabelEffect EffectOf(string value) => labels.GetValueOrDefault(value, LabelEffect.Hide);

    /// <summary>Checks a preference before it is stored, so that every stored one can be read.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    internal static void Require(Preference preference)
    {
        var (name, value) = (preference.Name, preference.Value);
        var (isValid, form) = preference.Kind switch
        {
            PreferenceKind.Mute => (IsPerson(name) && value is "" or "on", "a did:vivim, and 'on'"),
            PreferenceKind.Block => (
                IsPerson(name) && value is "" or BlockValues.Quiet or BlockValues.Confirmed,
                $"a did:vivim, and '{BlockValues.Quiet}' or '{BlockValues.Confirmed}'"),
            PreferenceKind.FollowTag => (Hashtags.Parse(name) == name && value is "" or "on", "a hashtag without its '#', and 'on'"),
            PreferenceKind.Notify =>
                (Kinds.ContainsKey(name) && value is "" or "off", $"one of {string.Join(", ", Kinds.Keys)}, and 'off'"),
            PreferenceKind.Label => (
                ChosenName.IsValid(name, FeedSettings.MaxLabelLength) && (value.Length == 0 || Effects.ContainsKey(value)),
                "a label's value, and 'hide', 'warn' or 'show'"),
            PreferenceKind.Read =>
                (name == ReadMark && (value.Length == 0 || EventCursor.TryParse(value, out _)), $"'{ReadMark}', and a cursor"),
            PreferenceKind.Push => (
                PushNames.IsValid(name) && value is "" or "off",
                $"one of {string.Join(", ", PushNames.Kinds)}, a did:vivim or circle:ID, and 'off'"),
            PreferenceKind.MuteWord => (
                value == "on" ? MutedWords.IsValid(name) : value.Length == 0 && name.Length <= 2 * MutedWords.MaxLength,
                $"1 to {MutedWords.MaxLength} characters on one line, with a letter, a digit or an emoji, and 'on'"),
            PreferenceKind.DeviceName => (
                Did.TryParseKey(name, out _) && (value.Length == 0 || Device.IsPrivateName(value)),
                $"a did:key, and {Device.PrivateNameForm}"),
            _ => (false, "a known kind"),
        };
        if (!isValid) throw ErrorReason.InvalidArgument.Because($"this preference needs {form}");
    }

    private static bool IsPerson(string text) => Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim;
}
