using Vivim.Client;
using Vivim.Protocol.Keys;

namespace Vivim.Cli.Commands.Syncing.Copying;

/// <summary>The present names of the people in a copy.</summary>
internal sealed class PersonNames(PeopleClient people)
{
    private const int ProfilesPerCall = 100;

    private readonly Dictionary<string, string> names = [];

    /// <summary>Reads the names that it lacks. It skips what is no DID.</summary>
    public async Task LoadAsync(IEnumerable<string> persons, CancellationToken cancellationToken)
    {
        var wanted = persons.Except(names.Keys).Where(one => Did.TryParse(one, out var did) && did.Method == DidMethod.Vivim);
        foreach (var batch in wanted.ToList().Chunk(ProfilesPerCall))
        {
            var profiles = await people.GetProfilesAsync(Array.ConvertAll(batch, Did.Parse), cancellationToken);
            foreach (var (person, profile) in batch.Zip(profiles)) names[person] = profile.Name;
        }
    }

    public CopiedPerson Describe(string person) => new(person, names.GetValueOrDefault(person, ""));

    /// <summary>A person's name, or their DID if they have none.</summary>
    public string Label(string person) => Describe(person).Name is { Length: > 0 } name ? name : person;
}
