using Google.Protobuf;
using Vivim.Devices.Circles;
using Vivim.Devices.Crypto;
using Vivim.Devices.Keys;
using Vivim.Devices.V1;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Notices;

/// <summary>A notice before it is sealed.</summary>
internal sealed record NoticeDraft(string Person, Notice Notice)
{
    /// <summary>The one key to seal it to, or null for all of the person's message keys but an AI's.</summary>
    public PublicKey? Key { get; init; }

    /// <summary>The sequence of the notice that it replaces, or 0.</summary>
    public ulong Replaces { get; init; }

    public long ExpiresMs { get; init; }

    /// <summary>The ids of the events that it holds, so that their deletion withdraws it.</summary>
    public IReadOnlyList<string> Carried { get; init; } = [];
}

/// <summary>
/// Sends notices through the pair's circle at this device's operator (docs/spec/delivery.md). A notice may arrive twice,
/// so its sender notes it as done only afterwards.
/// </summary>
internal sealed class NoticeWriter(DeviceSession session, LogWriter writer)
{
    /// <summary>Returns what this device has told a person, with today's use. <see cref="Save"/> stores changes.</summary>
    public NoticeState ReadState(string person)
    {
        var state = FindCircle(person).State.Notices ??= new NoticeState();
        var day = session.NowMs / TimeSpan.MillisecondsPerDay;
        if (state.Day == day) return state;
        state.Day = day;
        state.Requests = 0;
        state.ResentBytes = 0;
        return state;
    }

    /// <summary>Makes the person's state durable, together with all that is staged.</summary>
    public void Save(string person) => session.Save(FindCircle(person));

    /// <summary>Lists a person's current keys that may get a notice.</summary>
    public async Task<List<PublicKey>> ListKeysAsync(string person, CancellationToken cancellation)
    {
        await session.Chain.LoadMissingAsync([person], cancellation);
        return [.. session.Chain[person].Keys.Where(key => !key.Value.IsAgent).Select(key => key.Key)];
    }

    /// <returns>The notice's sequence.</returns>
    public async Task<ulong> SendAsync(NoticeDraft draft, CancellationToken cancellation)
    {
        var keys = draft.Key is { } only ? [only] : await ListKeysAsync(draft.Person, cancellation);
        var circle = await writer.OpenAsync(BuildTerms(draft.Person), cancellation);
        var box = Boxes.Seal(
            circle.Id, session.Self, draft.Notice.ToByteArray(), keys.Select(KeyDirectory.Convert).OfType<byte[]>());
        var body = new EntryBody { Notice = new NoticeHeader { Replaces = draft.Replaces }, ExpiresMs = draft.ExpiresMs };
        var entry = new EntryDraft(body, new EntryPayload { Sealed = box }, new PendingEntry { Resent = { draft.Carried } });
        return await writer.AppendAsync(circle, () => Task.FromResult(entry), cancellation);
    }

    private CircleTerms BuildTerms(string person) => new() { Kind = CircleKind.Notices, Home = session.Home, Peer = person };

    private LocalCircle FindCircle(string person) => session.GetCircle(CircleId.Derive(BuildTerms(person), session.Self));
}
