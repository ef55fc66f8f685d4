using Vivim.Protocol.Keys;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Reads profiles and friends, and finds people by name. Results are the node's unverified claims, and anybody can
/// take any name. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class PeopleClient
{
    private readonly TokenCalls calls;
    private readonly V1.People.PeopleClient people;

    internal PeopleClient(TokenCalls calls, V1.People.PeopleClient people)
    {
        this.calls = calls;
        this.people = people;
    }

    /// <summary>Reads the profiles of 1 to 100 persons, in their order.</summary>
    public async Task<IReadOnlyList<V1.PersonProfile>> GetProfilesAsync(
        IEnumerable<Did> persons, CancellationToken cancellationToken = default)
    {
        var request = new V1.BatchGetProfilesRequest
        {
            Dids = { persons.Select(person => person.ToString()) },
            MinHeight = calls.MinHeight,
        };
        return (await calls.CallAsync(o => people.BatchGetProfilesAsync(request, o), cancellationToken)
            .ConfigureAwait(false)).Profiles;
    }

    /// <summary>Finds persons by the beginnings of the words of their names.</summary>
    /// <param name="query">Empty for the newest profiles.</param>
    /// <param name="limit">At most 50, or 0 for that many.</param>
    public async Task<IReadOnlyList<V1.PersonProfile>> SearchAsync(
        string query, uint limit = 0, CancellationToken cancellationToken = default)
    {
        var request = new V1.SearchPeopleRequest { Query = query, Limit = limit, MinHeight = calls.MinHeight };
        return (await calls.CallAsync(o => people.SearchPeopleAsync(request, o), cancellationToken)
            .ConfigureAwait(false)).Profiles;
    }

    /// <summary>Lists one page of a person's friends or open requests, newest first.</summary>
    /// <param name="pageSize">At most 50, or 0 for that many.</param>
    public Task<V1.ListFriendsResponse> ListFriendsAsync(
        Did person,
        V1.FriendState state = V1.FriendState.Friends,
        string pageToken = "",
        uint pageSize = 0,
        CancellationToken cancellationToken = default)
    {
        var request = new V1.ListFriendsRequest
        {
            Did = person.ToString(),
            State = state,
            PageToken = pageToken,
            PageSize = pageSize,
            MinHeight = calls.MinHeight,
        };
        return calls.CallAsync(o => people.ListFriendsAsync(request, o), cancellationToken);
    }
}
