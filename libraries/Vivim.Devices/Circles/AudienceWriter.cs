using Google.Protobuf;
using Vivim.Client;
using Vivim.Devices.Crypto;
using Vivim.Devices.Events;
using Vivim.Devices.Keys;
using Vivim.Devices.Store;
using Vivim.Devices.V1;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;

namespace Vivim.Devices.Circles;

/// <summary>
/// Encrypts to a person's friends, or to their own archive. One key serves until a holder may no longer have it. That
/// scales to thousands of readers, and has no forward secrecy.
/// </summary>
internal sealed class AudienceWriter(DeviceSession session, LogWriter writer)
{
    private const int PersonsPerGrant = 100;

    /// <summary>A node deletes old grants with the old posts, so a post must not depend on a much older one.</summary>
    private static readonly TimeSpan FriendsKeyAge = TimeSpan.FromDays(7);

    public async Task PostAsync(LocalCircle circle, EventRow sent, CancellationToken cancellation)
    {
        // A friendship of the last block must count, and so must its end.
        var friends = await session.Node.ProveFriendsAsync(waits: true, cancellation);
        friends.RemoveAll((await session.ListBlockedAsync(cancellation)).Contains);
        var readers = await session.Directory.LoadAsync([session.Self, .. friends], cancellation);
        session.ReportUnreachable(readers);
        await GrantAsync(circle, readers, cancellation);
        var record = new ReceivedEvent(sent.Record);
        Readers.Record(record, friends);
        var body = new EntryBody { ExpiresMs = sent.Event.ExpiresMs };
        await WriteAsync(circle, record.Event, new PendingEntry { Event = record }, body, cancellation);
    }

    /// <summary>
    /// Gives the archive's keys to the person's rotation keys and all devices but an AI's, and returns the archive.
    /// </summary>
    public async Task<LocalCircle> ShareArchiveAsync(CancellationToken cancellation)
    {
        var circle = await writer.OpenAsync(
            new CircleTerms { Kind = CircleKind.Archive, Home = session.Home }, cancellation);
        var self = (await session.Directory.LoadAsync([session.Self], cancellation))[0];
        var keys = self.SealingKeys.Union(session.Chain[session.Self].Identity.Identity?.RotationKeys ?? []).ToList();
        var installations = self.Installations.Where(installed => keys.Contains(installed.Key)).ToList();
        var owner = self with { Keys = keys, SealingKeys = keys, Installations = installations };
        await GrantAsync(circle, [owner], cancellation);
        return circle;
    }

    /// <param name="body">Has what the entry says beside its packet.</param>
    public Task WriteAsync(
        LocalCircle circle, ByteString plaintext, PendingEntry effects, EntryBody body, CancellationToken cancellation)
    {
        var payload =
            new EntryPayload { Keyed = Boxes.Lock(circle.Id, session.Self, plaintext.Span, RequireKey(circle)) };
        body.Packet = new CirclePacket();
        return AppendAsync(circle, new EntryDraft(body, payload, effects), cancellation);
    }

    /// <summary>Returns the present key. It is dropped if the log goes back, also in the middle of an operation.</summary>
    public static ByteString RequireKey(LocalCircle circle) => circle.State.Audience?.Key
        ?? throw new VivimException(ErrorReason.HomeUnreachable.Name, "your operator has just lost data: try again");

    /// <summary>An archive also goes to the keys of the chain, so that a new machine needs no other device.</summary>
    private static IEnumerable<Target> ListTargets(Addressee reader, CircleKind kind)
    {
        foreach (var installed in reader.Installations)
        {
            yield return new Target(installed.Id.ToBase64(), reader.Person, installed.Key, installed.Package.InitKey);
        }

        if (kind == CircleKind.Friends && reader.Installations.Count > 0) yield break;
        foreach (var key in reader.SealingKeys)
        {
            if (KeyDirectory.Convert(key) is { } converted)
            {
                yield return new Target(key.ToString(), reader.Person, key, converted);
            }
        }
    }

    private async Task GrantAsync(LocalCircle circle, List<Addressee> readers, CancellationToken cancellation)
    {
        if (NeedsNewKey(circle, readers)) RenewKey(circle);
        var audience = circle.State.Audience;
        var keys = new AudienceKeys
        {
            Keys = { circle.Kind == CircleKind.Archive ? session.Installation.ArchiveKeys : [audience.Key] },
        };
        var missing = readers.SelectMany(reader => ListTargets(reader, circle.Kind))
            .Where(target => !audience.Holders.TryGetValue(target.Id, out var holder) || !holder.IsConfirmed)
            .GroupBy(target => target.Person)
            .ToList();
        foreach (var persons in missing.Chunk(PersonsPerGrant))
        {
            var targets = persons.SelectMany(person => person).ToList();
            foreach (var target in targets)
            {
                audience.Holders[target.Id] =
                    new KeyHolder { Person = target.Person, ChainKey = ByteString.CopyFrom(target.ChainKey.Bytes) };
            }

            var box = Boxes.Seal(circle.Id, session.Self, keys.ToByteArray(), targets.Select(target => target.SealingKey));
            var grant = new KeyGrant { Persons = { persons.Select(person => person.Key) } };
            if (circle.Kind == CircleKind.Archive)
            {
                grant.ChainKeys.AddRange(targets.Select(target => audience.Holders[target.Id].ChainKey).Distinct());
            }

            var draft = new EntryDraft(new EntryBody { Grant = grant }, new EntryPayload { Sealed = box });
            await AppendAsync(circle, draft, cancellation);
            targets.ForEach(target => audience.Holders[target.Id].IsConfirmed = true);
            session.Save(circle);
        }
    }

    private Task<ulong> AppendAsync(LocalCircle circle, EntryDraft draft, CancellationToken cancellation)
    {
        return writer.AppendAsync(circle, BuildAsync, cancellation);

        Task<EntryDraft> BuildAsync()
        {
            var key = RequireKey(circle);
            if (circle.Kind == CircleKind.Friends) draft.Body.AudienceKeyId = Aead.Identify(key.Span);
            return Task.FromResult(draft);
        }
    }

    private bool NeedsNewKey(LocalCircle circle, List<Addressee> readers)
    {
        // A restored store does not know to whom its copy has given the key.
        if (circle.State.Audience is not { } audience || audience.Installation != session.Installation.Id) return true;
        if (circle.Kind == CircleKind.Friends && session.NowMs - audience.CreatedMs > FriendsKeyAge.TotalMilliseconds)
        {
            return true;
        }

        var allowed = readers.SelectMany(reader => reader.Keys, (reader, key) => (reader.Person, key)).ToHashSet();
        return audience.Holders.Values.Any(
            holder => !allowed.Contains((holder.Person, new PublicKey(holder.ChainKey.Span))));
    }

    private void RenewKey(LocalCircle circle)
    {
        var key = Aead.GenerateKey();
        circle.State.Audience =
            new AudienceState { Key = key, Installation = session.Installation.Id, CreatedMs = session.NowMs };
        if (circle.Kind == CircleKind.Archive) session.Installation.AddArchiveKeys([key]);
    }

    /// <summary>An installation, or a key of the chain, that may hold the key.</summary>
    private sealed record Target(string Id, string Person, PublicKey ChainKey, byte[] SealingKey);
}
