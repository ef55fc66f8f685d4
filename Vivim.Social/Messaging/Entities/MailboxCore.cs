using Vivim.Protocol.Errors;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Entities;

/// <summary>One person's key packages, daily quota, and decisions about strangers.</summary>
internal sealed class MailboxCore(string owner, MailboxRow row, IEnumerable<Contact> contacts)
{
    public const int MaxKeyPackages = 8;

    public const int MaxContacts = 50_000;

    private const long DayMs = 24 * 60 * 60 * 1_000;

    /// <summary>
    /// Usage is written once in so many charges, so a restart forgives at most this many entries and bytes.
    /// </summary>
    private const int UnsavedEntries = 64;

    private const int UnsavedBytes = 1 << 20;

    /// <summary>An installation that has not published for this long is no longer in use.</summary>
    private const long IdleMs = 30 * DayMs;

    private readonly MailboxRecord record = row.Record;
    private readonly Dictionary<string, bool> contacts = contacts.ToDictionary(one => one.Person, one => one.IsAccepted);
    private readonly List<Contact> changedContacts = [];
    private long version = row.Version;
    private Usage unsaved = new();
    private bool isChanged;

    /// <exception cref="CallRefusedException">MESSAGE_QUOTA_EXCEEDED. Nothing has changed.</exception>
    public void Handle(MailboxCommand command, long nowMs)
    {
        if (command.Contact is { } added && contacts.Count >= MaxContacts && !contacts.ContainsKey(added.Person))
        {
            throw ErrorReason.MessageQuotaExceeded.Because($"a mailbox has at most {MaxContacts} contacts");
        }

        if (command.Charge is { } charge) Charge(charge, command.Quota, nowMs / DayMs);
        if (command.Refund is { } refund) Refund(refund);
        if (command.Contact is { } contact) Decide(contact);
        if (command.Publish is { } package) Publish(package, nowMs);
    }

    /// <summary>Returns the changes that must be durable before the answers leave, or null.</summary>
    public MailboxCommit? TakeCommit()
    {
        if (!isChanged && unsaved is { Requests: 0, Entries: < UnsavedEntries, Bytes: < UnsavedBytes }) return null;
        var commit = new MailboxCommit(owner, new MailboxRow(++version, record.Clone()), [.. changedContacts]);
        changedContacts.Clear();
        unsaved = new Usage();
        isChanged = false;
        return commit;
    }

    private static Usage Add(Usage one, Usage other) => new()
    {
        Entries = one.Entries + other.Entries,
        Bytes = one.Bytes + other.Bytes,
        Requests = one.Requests + other.Requests,
    };

    private static void RequireWithin(long used, long quota, string unit)
    {
        if (used <= quota) return;
        throw ErrorReason.MessageQuotaExceeded.Because(
            $"the quota of {quota} {unit} a day is used up; it renews at 00:00 UTC");
    }

    private void Charge(Usage charge, Usage quota, long day)
    {
        var used = day <= record.Day && record.Usage is { } earlier ? Add(earlier, charge) : charge;
        RequireWithin(used.Entries, quota.Entries, "messages");
        RequireWithin(used.Bytes, quota.Bytes, "bytes of messages");
        if (charge.Requests > 0) RequireWithin(used.Requests, quota.Requests, "new conversations and invitations");
        record.Day = Math.Max(day, record.Day);
        record.Usage = used;
        unsaved = Add(unsaved, charge);
    }

    /// <summary>The day may have changed since the charge.</summary>
    private void Refund(Usage refund)
    {
        var used = record.Usage ?? new Usage();
        record.Usage = new Usage
        {
            Entries = Math.Max(0, used.Entries - refund.Entries),
            Bytes = Math.Max(0, used.Bytes - refund.Bytes),
            Requests = Math.Max(0, used.Requests - refund.Requests),
        };
        unsaved = Add(unsaved, refund);
    }

    private void Decide(Contact contact)
    {
        if (contacts.TryGetValue(contact.Person, out var isAccepted) && isAccepted == contact.IsAccepted) return;
        contacts[contact.Person] = contact.IsAccepted;
        changedContacts.Add(contact);
        isChanged = true;
    }

    /// <summary>
    /// Makes room by dropping an idle installation, or else the one that has been used for the shortest time. So
    /// short-lived ones, such as a script's, replace each other and not a device in use.
    /// </summary>
    private void Publish(StoredKeyPackage package, long nowMs)
    {
        var packages = record.KeyPackages;
        foreach (var undated in packages.Where(one => one.LastMs == 0))
        {
            undated.FirstMs = nowMs;
            undated.LastMs = nowMs;
        }

        var known = packages.FirstOrDefault(one => one.Installation == package.Installation);
        if (known is not null)
        {
            packages.Remove(known);
        }
        else if (packages.Count >= MaxKeyPackages)
        {
            packages.Remove(packages.Reverse().MinBy(one => nowMs - one.LastMs > IdleMs ? -1 : one.LastMs - one.FirstMs)!);
        }

        packages.Insert(0, new StoredKeyPackage(package) { FirstMs = known?.FirstMs ?? nowMs, LastMs = nowMs });
        isChanged = true;
    }
}
