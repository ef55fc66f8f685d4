using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;

namespace Vivim.Benchmarks.Ageing;

/// <summary>People who come and go. Each visit has a new address and connection, and pins a file until it ends.</summary>
/// <param name="lingers">Whether those who leave keep their apps open, as if the node never let go of a connection.</param>
internal sealed class Population(BenchmarkNode node, string chainId, string home, bool lingers) : IDisposable
{
    private const int FollowsOfNewcomer = 3;
    private const int FileBytes = 100_000;

    private readonly Random random = new(2);
    private readonly List<Author> everybody = [];
    private readonly Queue<Author> away = [];
    private readonly Queue<Visit> present = [];
    private readonly List<Visit> lingering = [];
    private int visits;
    private int follows;

    public int People => everybody.Count;

    public int Visits => visits;

    public int Follows => follows;

    public List<CommunityMember> ListPresent() => [.. present.Select(visit => visit.Member)];

    /// <summary>Lets so many come. Every second one has been here before, if anybody is away.</summary>
    public async Task Arrive(int count)
    {
        var known = everybody.ConvertAll(author => author.Person);
        var arrivals = Enumerable.Range(0, count).Select(number =>
        {
            if (number % 2 == 1 && away.TryDequeue(out var returning)) return Open(returning, ++visits);
            var key = SigningKey.Generate();
            var followed = known.Count == 0 ? [] : random.GetItems([.. known], FollowsOfNewcomer).Distinct().ToList();
            follows += followed.Count;
            return Join(key, followed, ++visits);
        });
        foreach (var visit in await Task.WhenAll(arrivals))
        {
            if (!everybody.Contains(visit.Author)) everybody.Add(visit.Author);
            present.Enqueue(visit);
        }
    }

    /// <summary>Lets those go who have been here longest.</summary>
    public async Task Leave(int count)
    {
        var leaving = Enumerable.Range(0, count).Select(_ => present.Dequeue()).ToList();
        await Task.WhenAll(leaving.Select(visit => visit.Member.Unpin(visit.File)));
        foreach (var visit in leaving)
        {
            away.Enqueue(visit.Author);
            if (lingers) lingering.Add(visit);
            else visit.Dispose();
        }
    }

    public void Dispose()
    {
        foreach (var visit in present.Concat(lingering)) visit.Dispose();
        everybody.ForEach(author => author.Key.Dispose());
    }

    private async Task<Visit> Join(SigningKey key, List<Did> followed, int number)
    {
        var person = node.Client.As(key);
        await person.RegisterAsync();
        foreach (var other in followed) await person.FollowAsync(other);
        return await Open(new Author(key, person.Did, chainId, home), number);
    }

    private async Task<Visit> Open(Author author, int number)
    {
        var member = new CommunityMember(node.Grpc, number, author, client => new BareMailbox(client, author));
        var closing = new CancellationTokenSource();
        await member.Open((await node.Client.GetStatusAsync()).Height, closing.Token);
        return new Visit(author, member, await member.Upload(FileBytes), closing);
    }

    private sealed record Visit(Author Author, CommunityMember Member, Cid File, CancellationTokenSource Closing) : IDisposable
    {
        public void Dispose()
        {
            Closing.Cancel();
            Member.Dispose();
            Closing.Dispose();
        }
    }
}
