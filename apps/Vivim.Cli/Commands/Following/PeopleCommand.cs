using System.CommandLine;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol.Feeds;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Cli.Commands.Following;

/// <summary><c>vivim people</c>, and the people at the top of <c>vivim search</c>.</summary>
internal static class PeopleCommand
{
    private const int MaxLimit = 50;
    private const int PreviewLimit = 5;

    public static Command Build(CommandRunner vivim)
    {
        var name = new Argument<string[]>("NAME")
        {
            Description = "The name, or how its words begin. Without it, the newest profiles",
            Arity = ArgumentArity.ZeroOrMore,
        };
        var limit = LimitOption.Of($"People to list, 1 to {MaxLimit}", usual: 20, MaxLimit);
        return vivim.Run(new Command("people", "Find people by name") { name, limit }, async (context, cancellationToken) =>
        {
            var query = string.Join(' ', context.Arguments.GetValue(name) ?? []);
            var people = await SearchAsync(context, query, context.Arguments.GetValue(limit), cancellationToken);
            context.Terminal.Show(new { people }, page =>
            {
                if (people.Count == 0) page.Line($"Nobody.");
                Write(page, people);
            });
            return ExitCodes.Success;
        });
    }

    /// <summary>Finds the best few matches.</summary>
    public static async Task<IReadOnlyList<V1.PersonProfile>> PreviewAsync(
        CommandContext context, string query, CancellationToken cancellationToken) =>
        await SearchAsync(context, query, PreviewLimit, cancellationToken);

    /// <summary>Writes each person's whole DID, and the profile as a quotation.</summary>
    public static void Write(Page page, IEnumerable<V1.PersonProfile> people)
    {
        foreach (var person in people)
        {
            page.Line($"person {person.Did}");
            page.Quote($"{ProfileView.Label(person.Name, person.IsAgent)}\n{person.About}".TrimEnd());
            page.Line($"");
        }
    }

    private static async Task<IReadOnlyList<V1.PersonProfile>> SearchAsync(
        CommandContext context, string query, int limit, CancellationToken cancellationToken)
    {
        var client = context.Client;
        query = People.CleanDid(query) ?? query;
        if (ShortDid.Parse(query) is { } prefix && await client.CompleteDidAsync(prefix, cancellationToken) is { } did)
            query = did.ToString();
        return await context.ReadPublicAsync(key => client.People(key).SearchAsync(query, (uint)limit, cancellationToken));
    }
}
