using Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging.Histories;

/// <summary>Compares what the devices show with the model. Each method yields the violations.</summary>
internal sealed class HistoryChecks(
    HistoryModel model, List<HistoryDevice> devices, Func<HistoryDevice, List<SocialMessage>> list)
{
    /// <summary>What must hold after each operation of a device.</summary>
    public IEnumerable<string> CheckSafety(HistoryDevice device)
    {
        var all = list(device);
        var shown = all.FindAll(message => message.Type != MessageType.System);
        foreach (var message in shown)
        {
            model.Shown.Add((device.Person, message.Id));
            if (message.Sender != device.Person.Id && !model.IsMeantFor(device.Person, message.Id))
            {
                yield return $"{device} reads '{message.Content.Text}', which was not meant for it";
            }

            var confirmed = message.Delivery?.DeliveredTo ?? [];
            var entry = model.Entries.Find(one => one.Id == message.Id && one.Sequence == message.Sequence);
            var readers = entry?.Readers.Except(entry.Excluded) ?? [];
            var claimed = readers.Where(
                one => message.Delivery?.State == DeliveryState.Delivered || confirmed.Contains(one.Id));
            foreach (var reader in claimed.Where(one => !model.Shown.Contains((one, message.Id))))
            {
                yield return $"{device} sees '{message.Content.Text}' as delivered, which {reader} has never had";
            }
        }

        var ordinary = model.Entries.Where(one => one.Circle?.Displaced.Contains(device.Person) != true);
        foreach (var written in ordinary.Where(one => !model.IsMeantFor(device.Person, one.Id) && HasGap(one, device, all)))
        {
            yield return $"{device} sees a gap for {written}, which was not meant for it";
        }

        foreach (var twice in shown.Where(one => !one.IsDeleted).CountBy(one => one.Content.Text)
            .Where(text => text.Value > 1))
        {
            yield return $"{device} shows '{twice.Key}' {twice.Value} times";
        }
    }

    /// <summary>What must hold once all is healed.</summary>
    /// <param name="isRepaired">Whether all pauses between requests have passed. Until then, any gap may stay.</param>
    public IEnumerable<string> CheckHealed(bool isRepaired)
    {
        var shown = devices.ToDictionary(device => device, list);
        foreach (var device in devices)
        {
            var problems = model.Entries.Where(written => IsOwed(written, device.Person))
                .Select(written => CheckArrival(written, device, shown, isRepaired))
                .Concat(device.Promised.Select(id => CheckPromise(id, device, shown[device])))
                .Concat(model.Entries.Select(written => CheckArchive(written, device)))
                .Concat(model.Circles.Where(circle => circle.IsLive).Select(circle => CheckMembers(circle, device)));
            foreach (var problem in problems.OfType<string>()) yield return problem;
        }
    }

    private static bool HasGap(Written written, HistoryDevice device, List<SocialMessage> shown) => shown.Exists(one =>
        one.Gap != GapState.Unspecified && one.Sequence == written.Sequence && one.Sender == written.Sender.Id
        && one.Conversation == ShownConversation(written, device));

    private static string ShownConversation(Written written, HistoryDevice device) =>
        (written.Circle is null ? null : device.FindCircle(written.Log)?.Conversation) ?? written.ConversationOf(device.Person);

    private static string? CheckMembers(ModelCircle circle, HistoryDevice device)
    {
        var known = device.FindCircle(circle.Id);
        var roster = known is { IsShutOut: false } ? known.Roster : null;
        if (known is { Excluded.Count: > 0 } && roster?.Creator == device.Person.Id && !circle.Displaced.Contains(device.Person))
        {
            return $"{device} has not merged the members of {circle.Id[..6]}";
        }

        var members = (roster?.Members ?? []).Where(one => one.Role >= CircleRole.Member)
            .Select(one => one.Person).ToHashSet();
        var agrees = circle.Members.Contains(device.Person)
            ? members.SetEquals(circle.Members.Select(one => one.Id))
            : !members.Contains(device.Person.Id);
        return agrees ? null : $"{device} disagrees on the members of {circle.Id[..6]}";
    }

    private bool IsOwed(Written written, HistoryPerson person) =>
        !model.IsExpired(written)
        && IsWithinReach(written, person)
        && !written.Excluded.Contains(person)
        && (written.Sender == person
            || (written.Readers.Contains(person) && !written.Excused.Contains(person)
                && (!written.IsForFriends || written.IsOpenTo(person))));

    /// <summary>False if a restore or an operator's end has left no copy that could come to a person.</summary>
    private bool IsWithinReach(Written written, HistoryPerson person)
    {
        if (written.Circle is { } circle)
        {
            // Somebody who leaves reads no further, and so nothing that is restored later. Nor is a removed one read.
            var departed = model.Circles.Where(one => one.Newest == circle.Newest).SelectMany(one => one.Changes)
                .Where(change => change.Action is RosterAction.Leave or RosterAction.Remove)
                .Select(change => change.Person)
                .ToList();
            var isDisturbed = written.WasLost || circle.Displaced.Count > 0 || circle.Successor is not null;
            if (isDisturbed && (departed.Contains(person) || departed.Contains(written.Sender))) return false;
            if (circle.Changes.Exists(change => change.Person == person && !Keeps(circle.Id, change.Sequence))) return false;
        }

        if (written.Home.IsDead) return person.Home.Has(written.Log, written.Sequence);
        return !written.WasLost || written.Home.Has(written.Log, written.Sequence)
            || (devices.Contains(written.Writer) && written.Writer.Promised.Contains(written.Id) && !model.IsForgotten(written));

        bool Keeps(string log, ulong sequence) => (written.Home.IsDead ? person.Home : written.Home).Has(log, sequence);
    }

    /// <summary>What one device of a person has, their others get, whatever has become of the logs.</summary>
    private string? CheckArchive(Written written, HistoryDevice device)
    {
        if (!model.HasLostData || written.Peer is null || written.Event is not { ExpiresMs: 0, Delete: null }) return null;
        if (device.Holds(written.Id) || model.Erased.Contains(written.Id)) return null;

        // A request is not archived, and stays one if its operator has gone before the answer.
        var holder = devices.Find(one => one.Person == device.Person && one.Holds(written.Id)
            && !(written.Home.IsDead && one.FindCircle(written.Log) is { Status: MailboxStatus.Request }));
        return holder is null ? null : $"{device} lacks {written}, which {holder} should have archived";
    }

    /// <summary>A message that a device has taken for sending has left, or shows as failed, unless it is gone.</summary>
    private string? CheckPromise(string id, HistoryDevice device, List<SocialMessage> shown)
    {
        var state = shown.Find(one => one.Id == id && !one.IsDeleted)?.Delivery.State;
        var hasLeft = model.Entries.Exists(one => one.Id == id);
        var isTrue = state switch
        {
            null => true,
            DeliveryState.Waiting => false,
            DeliveryState.Failed => !hasLeft,
            _ => hasLeft,
        };
        return isTrue ? null : $"{device} shows {id[..8]} as {state}";
    }

    private string? CheckArrival(
        Written written, HistoryDevice device, Dictionary<HistoryDevice, List<SocialMessage>> shown, bool isRepaired)
    {
        if (device.Holds(written.Id))
        {
            var isErased = written.Event.Delete is not { } delete
                || shown[device].TrueForAll(one => one.Id != delete.Target || one.IsDeleted);
            return isErased ? null : $"{device} has {written}, and still shows its message";
        }

        // A deletion goes when its message expires.
        var isMoot = model.Entries.Exists(one => one.Id == written.Event.Delete?.Target && model.IsExpired(one));
        if (isMoot || model.Erased.Contains(written.Id) || device.Excludes(written.Sender, written.Log)) return null;

        // An entry that was lost with its answer is appended again, under another sequence.
        if (!model.Entries.Exists(one => one.Id == written.Id && HasGap(one, device, shown[device])))
        {
            return model.IsConfirmed(written, device.Person) ? null : $"{device} has neither {written} nor a gap";
        }

        return isRepaired && devices.Find(holder => CanSupply(holder, written, device.Person, shown[holder])) is { } supplier
            ? $"{device} has a gap for {written}, although {supplier} has a copy"
            : null;
    }

    private static bool CanSupply(HistoryDevice holder, Written written, HistoryPerson reader, List<SocialMessage> shown)
    {
        if (!holder.Holds(written.Id)) return false;
        // The archive takes neither what expires, nor the conversation of an open invitation.
        if (holder.Person == reader) return written.Event.ExpiresMs == 0 && written.Circle?.Invited.ContainsKey(reader) != true;
        // A device that lacks a later entry of its own person cannot rule out a deletion.
        var mayLackDeletion = shown.Exists(one => one is { Gap: not GapState.Unspecified, ExpiresMs: 0 }
            && one.Sender == written.Sender.Id && one.Sequence > written.Sequence
            && one.Conversation == ShownConversation(written, holder));
        // Only the writer of a post is sure to know its readers.
        var knowsReaders = !written.IsForFriends || holder.Promised.Contains(written.Id);
        return holder.Person == written.Sender && written.IsOpenTo(reader) && knowsReaders && !mayLackDeletion;
    }
}
