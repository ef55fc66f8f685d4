using System.Net;
using System.Net.Sockets;
using DnsClient;

namespace Vivim.Trust.Domains;

/// <summary>What one resolver says about a name.</summary>
/// <param name="Texts">Its TXT records. A name that does not exist has none.</param>
/// <param name="Failure">Why the resolver has not said, such as "did not answer within 3 s", or null.</param>
internal sealed record TxtAnswer(IReadOnlyList<string> Texts, string? Failure = null);

/// <summary>Asks one recursive resolver for TXT records. Thread-safe.</summary>
/// <param name="server">Null for the resolvers of the operating system.</param>
internal sealed class TxtResolver(IPEndPoint? server, TimeSpan timeout)
{
    /// <summary>Made when it is first needed, since reading the system's resolvers can fail.</summary>
    private readonly Lazy<LookupClient> client = new(() => Create(server, timeout), LazyThreadSafetyMode.PublicationOnly);

    public async Task<TxtAnswer> Query(string name, CancellationToken cancellation)
    {
        try
        {
            var response = await client.Value.QueryAsync(name, QueryType.TXT, QueryClass.IN, cancellation);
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

    private static LookupClient Create(IPEndPoint? server, TimeSpan timeout)
    {
        var options = server is null ? new LookupClientOptions() : new LookupClientOptions(server);
        options.AutoResolveNameServers = server is null;
        options.Timeout = timeout;
        options.Retries = 0;
        options.UseCache = false;

        // Otherwise a missing name is asked for at every other server too.
        options.ContinueOnDnsError = false;
        options.ContinueOnEmptyResponse = false;
        return new LookupClient(options);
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
