using System.Net;
using System.Net.Sockets;
using DnsClient;
using DnsResponseCode = DnsClient.DnsResponseCode;

namespace Vivim.Chain.Trust.Domains;

/// <summary>What one resolver says about a name.</summary>
/// <param name="Texts">Its TXT records. A name that does not exist has none.</param>
/// <param name="Failure">Why the resolver has not said, such as "did not answer within 3 s", or null.</param>
internal sealed record TxtAnswer(IReadOnlyList<string> Texts, string? Failure = null);

/// <summary>Asks one recursive resolver for TXT records. Thread-safe.</summary>
/// <param name="server">Null for the resolvers of the operating system.</param>
internal sealed class TxtResolver(IPEndPoint? server, TimeSpan timeout)
{
    private readonly LookupClient client = new(new LookupClientOptions
    {
        AutoResolveNameServers = false,
        Timeout = timeout,
        Retries = 0,
        UseCache = false,
        ContinueOnDnsError = false,
        ContinueOnEmptyResponse = false,
    });

    /// <summary>Asks for a name's records. It reads the system's resolvers anew, since they may change.</summary>
    public async Task<TxtAnswer> Query(string name, CancellationToken cancellation)
    {
        try
        {
            var servers = server is null
                ? NameServer.ResolveNameServers(skipIPv6SiteLocal: true, fallbackToGooglePublicDns: false)
                : [new NameServer(server)];
            return await QueryInOrder(servers, name, cancellation);
        }
        catch (Exception e) when (IsFailure(e) && !cancellation.IsCancellationRequested)
        {
            return new TxtAnswer([], Describe(e));
        }
    }

    /// <summary>
    /// Asks each server until one has not failed. DnsClient's own failover would also go on after a missing name.
    /// </summary>
    internal async Task<TxtAnswer> QueryInOrder(
        IEnumerable<NameServer> servers, string name, CancellationToken cancellation)
    {
        TxtAnswer? firstFailure = null;
        foreach (var next in servers)
        {
            var answer = await QueryServer(next, name, cancellation);
            if (answer.Failure is null) return answer;
            firstFailure ??= answer;
        }

        return firstFailure ?? new TxtAnswer([], "is not configured");
    }

    private async Task<TxtAnswer> QueryServer(NameServer asked, string name, CancellationToken cancellation)
    {
        try
        {
            var response = await client.QueryServerAsync([asked], new DnsQuestion(name, QueryType.TXT), cancellation);
            if (response.Header.ResponseCode is not (DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain))
            {
                return new TxtAnswer([], $"answered with an error ({response.Header.ResponseCode})");
            }

            // A record may be split into several strings.
            return new TxtAnswer([.. response.Answers.TxtRecords().Select(record => string.Concat(record.Text))]);
        }
        catch (Exception e) when (IsFailure(e) && !cancellation.IsCancellationRequested)
        {
            return new TxtAnswer([], Describe(e));
        }
    }

    /// <summary>A domain's owner chooses the name and the answer, so neither may restart the worker.</summary>
    private static bool IsFailure(Exception e) =>
        e is DnsResponseException or DnsResponseParseException or DnsXidMismatchException
        or SocketException or IOException or ArgumentException or InvalidOperationException or OperationCanceledException
        or AggregateException;

    private string Describe(Exception failure) =>
        failure is OperationCanceledException or DnsResponseException { Code: DnsResponseCode.ConnectionTimeout }
            ? $"did not answer within {timeout.TotalSeconds:0.###} s"
            : "could not be reached, or gave an unreadable answer";
}
