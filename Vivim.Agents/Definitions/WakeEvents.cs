using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Definitions;

/// <summary>What wakes a custom agent: its setting <c>wakes-on</c>.</summary>
internal sealed class WakeEvents
{
    private const string Message = "message";
    private const string TagPrefix = "tag:";
    private const string CronPrefix = "cron ";

    /// <summary>An agent looks for each of its events every second.</summary>
    private const int MaxEvents = 24;

    /// <summary>No node lists invitations to circles, because only devices can read them.</summary>
    private static readonly Dictionary<string, NotificationKind> Kinds = Enum.GetValues<NotificationKind>()
        .Except([NotificationKind.Unspecified, NotificationKind.CircleInvitation])
        .ToDictionary(kind => KebabCase.Of($"{kind}"));

    private WakeEvents(List<string> names)
    {
        Names = names;
        Notifications = [.. names.Where(Kinds.ContainsKey).Select(name => Kinds[name])];
        Tags = [.. names.Where(IsTag).Select(ParseTag)];
        Schedules = [.. names.Where(IsSchedule).Select(ScheduleTimes.Parse)];
    }

    public static WakeEvents None { get; } = new([]);

    /// <summary>The events as the setting spells them.</summary>
    public IReadOnlyList<string> Names { get; }

    public IReadOnlyList<NotificationKind> Notifications { get; }

    /// <summary>Hashtags, without their "#".</summary>
    public IReadOnlyList<string> Tags { get; }

    public IReadOnlyList<ScheduleTimes> Schedules { get; }

    /// <summary>Whether a direct message wakes the agent.</summary>
    public bool HasMessages => Names.Contains(Message);

    public bool IsEmpty => Names.Count == 0;

    /// <param name="items">The setting, split at its commas.</param>
    /// <exception cref="FormatException">The message says what is allowed.</exception>
    public static WakeEvents Parse(IEnumerable<string> items)
    {
        List<string> names = [];
        foreach (var item in items)
        {
            if (Kinds.ContainsKey(item) || item == Message || IsTag(item) || IsSchedule(item))
            {
                names.Add(item);
            }
            else if (names is [.., var last] && last.StartsWith(CronPrefix, StringComparison.Ordinal))
            {
                // A cron expression has commas of its own.
                names[^1] = $"{last},{item}";
            }
            else
            {
                throw new FormatException(
                    $"{string.Join(", ", Kinds.Keys)}, {Message}, {TagPrefix}NAME, every 30m, or cron MINUTE HOUR DAY MONTH WEEKDAY");
            }
        }

        return names.Count <= MaxEvents ? new([.. names.Distinct()]) : throw new FormatException($"at most {MaxEvents} events");
    }

    private static bool IsTag(string name) => name.StartsWith(TagPrefix, StringComparison.Ordinal);

    private static bool IsSchedule(string name) =>
        name.StartsWith("every ", StringComparison.Ordinal) || name.StartsWith(CronPrefix, StringComparison.Ordinal);

    private static string ParseTag(string name) =>
        Hashtags.Parse(name[TagPrefix.Length..]) ?? throw new FormatException($"{TagPrefix} and one word with a letter");
}
