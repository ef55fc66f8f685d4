using Vivim.Actors.Peers;
using Vivim.Actors.Settings;
using Vivim.Extensions;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Calls;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging;

/// <summary>The section <c>messages</c> of hocon/vivim.conf.</summary>
/// <param name="Keep">How long a node keeps a message for devices that are away.</param>
internal sealed record MessageSettings(TimeSpan Keep, Quotas Quotas, long MaxArchiveBytes, Schedule Upkeep)
{
    private const long MaxBytes = 1L << 50;

    /// <summary>How long a node keeps an entry without its payload. It is at least <see cref="Keep"/>.</summary>
    public required TimeSpan KeepHeaders { get; init; }

    /// <summary>What all logs may take together.</summary>
    public required long TotalBytes { get; init; }

    /// <summary>The section <c>chat.messages</c>.</summary>
    public required ChatMessageOptions Options { get; init; }

    /// <summary>The section <c>ice</c>, for calls.</summary>
    public required IceSettings Ice { get; init; }

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static MessageSettings From(SettingsReader reader)
    {
        var ofPerson = new Usage
        {
            Entries = reader.Number("messages.daily-entries", 1, 1_000_000_000),
            Bytes = reader.Bytes("messages.daily-bytes", 1, MaxBytes),
            Requests = reader.Number("messages.daily-requests", 0, 1_000_000),
        };
        var ofOperator = new Usage
        {
            Entries = long.MaxValue,
            Bytes = reader.Bytes("messages.daily-operator-bytes", 1, MaxBytes),
            Requests = reader.Number("messages.daily-operator-circles", 0, 1_000_000_000),
        };
        var ofNotices = new Usage
        {
            Entries = reader.Number("messages.daily-notices", 1, 1_000_000_000),
            Bytes = reader.Bytes("messages.daily-notice-bytes", 1, MaxBytes),
            Requests = reader.Number("messages.daily-notice-circles", 1, 1_000_000),
        };
        var shortest = reader.Flag("testing.short-retention") ? TimeSpan.FromSeconds(1) : TimeSpan.FromDays(7);
        var keep = reader.Duration("messages.keep", shortest, TimeSpan.FromDays(3_650));
        var keepHeaders = reader.Duration("messages.keep-headers", shortest, TimeSpan.FromDays(3_650));
        return new MessageSettings(
            keep,
            new Quotas(ofPerson, ofOperator, ofNotices),
            reader.Bytes("messages.max-archive-bytes", 0, MaxBytes),
            new WorkerSection(reader, "gc").ReadSchedule("message-upkeep", "message-schedule"))
        {
            KeepHeaders = keepHeaders > keep ? keepHeaders : keep,
            TotalBytes = reader.Bytes("messages.total-bytes", 0, MaxBytes),
            Options = new ChatMessageOptions
            {
                AllowEditing = reader.Flag("chat.messages.allow-editing"),
                AllowReactions = reader.Flag("chat.messages.allow-reactions"),
                AllowThreads = reader.Flag("chat.messages.allow-threads"),
                MaxAttachments = (uint)reader.Number("chat.messages.max-attachments", 0, 16),
            },
            Ice = IceSettings.From(reader),
        };
    }
}
