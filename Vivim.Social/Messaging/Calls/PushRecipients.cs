using Vivim.Actors.Residents;
using Vivim.Actors.Stores;
using Vivim.Protocol.Circles;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Messaging.V1;

namespace Vivim.Social.Messaging.Calls;

/// <summary>Checks that a pushed log is for a resident. Anybody can name any operator on the chain. Thread-safe.</summary>
internal sealed class PushRecipients(IResidents residents, Routes routes, TableStore store)
{
    /// <param name="self">This cluster's name.</param>
    /// <exception cref="CallRefusedException">CIRCLE_FORBIDDEN. The home keeps the entries, and tries again.</exception>
    public async Task RequireResident(Push push, List<CircleEntry> entries, string self, CancellationToken cancellation)
    {
        if (await residents.MayLiveHere(CircleFields.ParsePerson(push.Person), cancellation)) return;

        // A push names only one of the members here, who must not cut off the others. A later slice may add one.
        if (!push.Slice.HasEpoch) return;
        var members = await store.Read(sql => MemberTable.ListPresent(sql, push.Circle), cancellation);
        var found = await routes.Find([.. members.Union(entries.SelectMany(ListNamed))], cancellation);
        foreach (var (person, home) in found)
        {
            if (home == self && await residents.MayLiveHere(Did.Parse(person), cancellation)) return;
        }

        throw ErrorReason.CircleForbidden.Because($"{push.Person} has no mailbox here");
    }

    private static IEnumerable<string> ListNamed(CircleEntry entry)
    {
        var body = entry.Body;
        string[] named = [body.Sender, body.Packet?.Recipient ?? "", .. body.Change?.Persons ?? [], .. body.Grant?.Persons ?? []];
        return named.Where(person => Did.TryParse(person, out _));
    }
}
