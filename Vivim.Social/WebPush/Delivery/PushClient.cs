using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Lib.Net.Http.WebPush;
using Lib.Net.Http.WebPush.Authentication;
using Vivim.Social.WebPush.Alerts;
using Vivim.Social.WebPush.Subscriptions;

namespace Vivim.Social.WebPush.Delivery;

/// <summary>What has become of one attempt.</summary>
internal enum PushOutcome
{
    Accepted,

    /// <summary>The subscription has ended.</summary>
    Gone,

    /// <summary>The service will never take this push.</summary>
    Refused,

    /// <summary>The service is away, or asks for a pause.</summary>
    Unavailable,
}

/// <param name="Cause">For the log. It names no endpoint, since those are secrets.</param>
/// <param name="RetryAfter">The pause that the service has asked for, or zero.</param>
internal sealed record PushResult(PushOutcome Outcome, string Cause = "", TimeSpan RetryAfter = default);

/// <summary>Encrypts a push (RFC 8291), and hands it to its push service (RFC 8030). Thread-safe.</summary>
internal sealed class PushClient : IDisposable
{
    private const int TopicBytes = 24;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient http;
    private readonly PushServiceClient client;
    private readonly TimeProvider clock;

    public PushClient(TimeProvider clock)
    {
        this.clock = clock;
        http = new HttpClient(new SocketsHttpHandler
        {
            // A redirect could lead away from the listed services.
            AllowAutoRedirect = false,
            UseCookies = false,
            ActivityHeadersPropagator = null,
            PooledConnectionLifetime = TimeSpan.FromMinutes(5),
        });
        client = new PushServiceClient(http) { AutoRetryAfter = false };
    }

    public async Task<PushResult> Send(Subscription subscription, Alert alert, VapidKey key, CancellationToken cancellation)
    {
        var target = new PushSubscription { Endpoint = subscription.Endpoint };
        target.SetKey(PushEncryptionKeyName.P256DH, Base64Url.EncodeToString(subscription.P256dh));
        target.SetKey(PushEncryptionKeyName.Auth, Base64Url.EncodeToString(subscription.Auth));
        using var vapid = new VapidAuthentication(Base64Url.EncodeToString(key.PublicKey), Base64Url.EncodeToString(key.PrivateKey))
        {
            Subject = $"https://{subscription.Site}",
        };
        using var timeout = new CancellationTokenSource(Timeout, clock);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            // The library reads the body of a refusal without the token.
            await client.RequestPushMessageDeliveryAsync(target, CreateMessage(subscription, alert), vapid, linked.Token)
                .WaitAsync(linked.Token);
            return new PushResult(PushOutcome.Accepted);
        }
        catch (PushServiceClientException e)
        {
            var retry = e.Headers?.RetryAfter;
            var pause = retry?.Delta ?? retry?.Date - clock.GetUtcNow() ?? TimeSpan.Zero;
            return new PushResult(Classify(e.StatusCode), $"it answers {(int)e.StatusCode}", pause);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return new PushResult(PushOutcome.Unavailable, e.GetBaseException().Message);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return new PushResult(PushOutcome.Unavailable, $"it has not answered within {Timeout.TotalSeconds} s");
        }
    }

    public void Dispose() => http.Dispose();

    private static PushOutcome Classify(HttpStatusCode status) => status switch
    {
        HttpStatusCode.NotFound or HttpStatusCode.Gone => PushOutcome.Gone,

        // Windows' service throttles with 406.
        HttpStatusCode.NotAcceptable or HttpStatusCode.RequestTimeout or HttpStatusCode.TooManyRequests => PushOutcome.Unavailable,
        >= HttpStatusCode.InternalServerError => PushOutcome.Unavailable,
        >= HttpStatusCode.MultipleChoices => PushOutcome.Refused,
        _ => PushOutcome.Accepted,
    };

    private PushMessage CreateMessage(Subscription subscription, Alert alert)
    {
        // The service sees the topic, and must not learn from it who shares a chat.
        var topic = HMACSHA256.HashData(subscription.Auth, Encoding.UTF8.GetBytes(alert.Topic));
        return new PushMessage(alert.ToPayload())
        {
            Topic = Base64Url.EncodeToString(topic.AsSpan(0, TopicBytes)),
            TimeToLive = (int)Math.Clamp(
                (alert.DeadlineMs - clock.GetUtcNow().ToUnixTimeMilliseconds()) / 1_000, 1, TimeSpan.SecondsPerDay),

            // A dozing phone wakes only for these.
            Urgency = alert.Kind is AlertKind.Message or AlertKind.Call ? PushMessageUrgency.High : PushMessageUrgency.Normal,
        };
    }
}
