using Vivim.Client;
using Vivim.Faults.Processes;
using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Faults.Traffic;

/// <summary>
/// People who put load on real nodes. Each person follows their neighbours in turn, then unfollows them, and starts again.
/// Different people may sign on different threads.
/// </summary>
internal sealed class Crowd : IDisposable
{
    private const ulong LifetimeHeights = 5_000;

    private readonly (SigningKey Key, Did Did)[] people;
    private readonly ulong[] nonces;
    private readonly ulong expiryHeight;

    /// <summary>Makes keys and signs their registrations.</summary>
    /// <param name="expiryHeight">The expiry of the registrations and of <see cref="NextFollows"/>.</param>
    public Crowd(string chainId, int count, ulong expiryHeight)
    {
        ChainId = chainId;
        this.expiryHeight = expiryHeight;
        people = [.. Enumerable.Range(0, count).Select(_ => SigningKey.Generate()).Select(key => (key, Person.DidOf(key.PublicKey)))];
        nonces = new ulong[count];
        Registrations = [.. people.Select(person => RegistrationOf(person.Key))];
    }

    public string ChainId { get; }

    public int Count => people.Length;

    public IReadOnlyList<TransactionEnvelope> Registrations { get; }

    /// <summary>Makes a crowd and waits until the chain has registered every person.</summary>
    /// <exception cref="FaultsException">A registration was refused or failed.</exception>
    public static async Task<Crowd> RegisterAsync(VivimClient client, int count, CancellationToken cancellationToken)
    {
        var status = await client.GetStatusAsync(cancellationToken);
        var crowd = new Crowd(status.ChainId, count, status.Height + LifetimeHeights);
        await crowd.SubmitRegistrationsAsync(client, cancellationToken);
        foreach (var registration in crowd.Registrations)
        {
            var receipt = await client.AwaitReceiptAsync(crowd.IdOf(registration), cancellationToken);
            if (receipt.Code is not Person.Succeeded) throw new FaultsException($"a registration failed: {receipt.Code}");
        }

        return crowd;
    }

    /// <exception cref="FaultsException">The node refused a registration.</exception>
    public async Task SubmitRegistrationsAsync(VivimClient client, CancellationToken cancellationToken)
    {
        await foreach (var answer in client.SubmitManyAsync(Registrations.ToAsyncEnumerable(), cancellationToken))
        {
            if (answer.Refused is { } refused)
                throw new FaultsException($"a registration was refused: {refused.Reason}: {refused.Message}");
        }
    }

    /// <summary>Signs at least <paramref name="count"/> transactions, in whole rounds of one for each person.</summary>
    /// <param name="neighbours">How many people a person follows before unfollowing them. Null means all other people.</param>
    public List<TransactionEnvelope> NextFollows(int count, int? neighbours = null)
    {
        var follows = new List<TransactionEnvelope>(count);
        while (follows.Count < count)
        {
            for (var person = 0; person < Count; person++) follows.Add(Next(person, expiryHeight, neighbours));
        }

        return follows;
    }

    /// <summary>Signs the next transaction of the person with this index.</summary>
    public TransactionEnvelope Next(int person, ulong expiry, int? neighbours = null)
    {
        var nonce = nonces[person]++;
        var (pass, neighbour) = Math.DivRem(nonce, (ulong)(neighbours ?? Count - 1));
        var followee = people[(person + 1 + (int)neighbour) % Count].Did.ToString();
        var (key, did) = people[person];
        var body = new V1.TransactionBody { ChainId = ChainId, Sender = did.ToString(), Nonce = nonce, ExpiryHeight = expiry };
        if (pass % 2 == 0) body.Follow = new V1.Follow { Followee = followee };
        else body.Unfollow = new V1.Unfollow { Followee = followee };
        return TransactionEnvelope.Sign(body, key);
    }

    /// <summary>One of the registered persons. The crowd owns the key.</summary>
    public (SigningKey Key, Did Did) PersonAt(int index) => people[index];

    public Hash256 IdOf(TransactionEnvelope transaction) => transaction.IdOn(ChainId);

    public void Dispose()
    {
        foreach (var (key, _) in people) key.Dispose();
    }

    private TransactionEnvelope RegistrationOf(SigningKey key)
    {
        var body = new V1.TransactionBody
        {
            ChainId = ChainId,
            Sender = Did.OfKey(key.PublicKey).ToString(),
            ExpiryHeight = expiryHeight,
            RegisterIdentity = Person.Registration(key.PublicKey),
        };
        return TransactionEnvelope.Sign(body, key);
    }
}
