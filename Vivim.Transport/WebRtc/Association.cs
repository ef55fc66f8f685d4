using System.Net;
using System.Security.Cryptography;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Transport.WebRtc.Channels;
using Vivim.Transport.WebRtc.Dtls;
using Vivim.Transport.WebRtc.Ice;
using Vivim.Transport.WebRtc.Sdp;

namespace Vivim.Transport.WebRtc;

/// <summary>An open channel, and the path that it has opened on.</summary>
/// <param name="Remote">The other end's address, or that of its TURN server.</param>
/// <param name="IsRelayed">Whether a TURN server is on the path.</param>
public sealed record OpenChannel(DataChannel Channel, IPEndPoint Remote, bool IsRelayed);

/// <summary>
/// One WebRTC connection with one data channel, which the offering end opens. It has a UDP port and a thread, because
/// BouncyCastle's DTLS blocks. Its timers are real, like those of TCP in the kernel. Thread-safe.
/// </summary>
public sealed class Association : IDisposable
{
    private const int StackBytes = 512 << 10;
    private const int MaxMessageBytes = 256 << 10;

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(30);

    private readonly Lock gate = new();
    private readonly CancellationTokenSource abort = new();
    private readonly TaskCompletionSource<string> described = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<SessionDescription> answered = new();
    private readonly TaskCompletionSource<OpenChannel> opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly ICandidateFilter filter;
    private readonly SessionDescription? offer;
    private readonly TimeSpan pathTimeout;
    private DataChannel? channel;

    /// <param name="port">The association disposes of it.</param>
    /// <param name="offer">The other end's, or null if this end offers.</param>
    internal Association(
        UdpPort port, IcePolicy policy, ICandidateFilter filter, SessionDescription? offer, TimeSpan pathTimeout)
    {
        this.filter = filter;
        this.offer = offer;
        this.pathTimeout = pathTimeout;
        var agent = new IceAgent(port, policy, abort.Token);
        new Thread(() => Run(agent), StackBytes) { IsBackground = true, Name = "webrtc" }.Start();
    }

    /// <summary>This end's offer or answer as SDP, with all its candidates. It fails with an IOException.</summary>
    public Task<string> LocalDescription => described.Task;

    /// <summary>Ends when the channel is open. It fails with an IOException that says why it has not opened.</summary>
    public Task<OpenChannel> Opened => opened.Task;

    /// <summary>Ends when the port and the thread are given back. It never fails.</summary>
    public Task Ended => ended.Task;

    /// <summary>Takes the answer to this end's offer.</summary>
    /// <exception cref="MalformedException">The text is no answer for a data channel. The message says why.</exception>
    public void AcceptAnswer(string sdp)
    {
        var answer = SdpCodec.Decode(sdp);
        if (answer.Setup == DtlsSetup.ActPass)
        {
            throw new MalformedException("an answer's a=setup must be active or passive");
        }

        answered.TrySetResult(answer);
    }

    /// <summary>Begins to close. An open channel first delivers what is queued, for up to five seconds.</summary>
    public void Dispose()
    {
        lock (gate)
        {
            if (channel is null) Abort();
            else channel.Close();
        }
    }

    /// <summary>Ends the association without delivering what is queued.</summary>
    public void Abort()
    {
        lock (gate)
        {
            if (!Ended.IsCompleted) abort.Cancel();
        }
    }

    private void Run(IceAgent agent)
    {
        try
        {
            Fail(new IOException(Connect(agent)));
        }
        catch (Exception e)
        {
            // An exception that left this thread would end the process.
            Fail(abort.IsCancellationRequested
                ? new IOException("the association is closed")
                : new IOException(e.Message, e));
        }
        finally
        {
            agent.Dispose();
            lock (gate)
            {
                abort.Dispose();
                ended.SetResult();
            }
        }
    }

    /// <returns>Why the channel has ended.</returns>
    private string Connect(IceAgent agent)
    {
        var identity = new DtlsIdentity();
        var local = Describe(identity, agent.Gather(filter));
        described.SetResult(SdpCodec.Encode(local));
        var remote = offer ?? AwaitAnswer();
        var isControlling = offer is null || remote.IsIceLite;
        var usable = agent.BeginChecks(local.Ice, remote.Ice, isControlling, remote.Candidates, filter);
        if (!agent.Connect(pathTimeout)) throw new IOException(ExplainNoPath(agent, local, usable));

        var isClient = local.Setup == DtlsSetup.Active || remote.Setup == DtlsSetup.Passive;
        var dtls = DtlsHandshake.Run(agent, identity, remote.Fingerprint, isClient);
        // The DTLS client opens even streams, and the server odd ones.
        ushort? ownStream = offer is null ? (ushort)(isClient ? 0 : 1) : null;
        var created = new DataChannel(
            dtls, new ChannelTerms(local.SctpPort, remote.SctpPort, ownStream, remote.MaxMessageBytes));
        return created.Run(agent, () =>
        {
            lock (gate) channel = created;
            var path = Invariant.Present(agent.Selected, "ICE has selected a path");
            opened.SetResult(new OpenChannel(created, path.Remote, agent.IsRelayed));
        });
    }

    private SessionDescription Describe(DtlsIdentity identity, List<Candidate> candidates)
    {
        var credentials = new IceCredentials(
            RandomNumberGenerator.GetHexString(16), RandomNumberGenerator.GetHexString(32));
        var setup = offer?.Setup switch
        {
            null => DtlsSetup.ActPass,
            DtlsSetup.Active => DtlsSetup.Passive,
            _ => DtlsSetup.Active,
        };
        return new SessionDescription(credentials, identity.Fingerprint, setup, candidates)
        {
            MediaId = offer?.MediaId ?? "0",
            UsesSctpMap = offer?.UsesSctpMap ?? false,
            MaxMessageBytes = MaxMessageBytes,
        };
    }

    private SessionDescription AwaitAnswer() => answered.Task.Wait(AnswerTimeout, abort.Token)
        ? answered.Task.Result
        : throw new IOException($"no answer has come within {AnswerTimeout.TotalSeconds} s");

    private string ExplainNoPath(IceAgent agent, SessionDescription local, int usableCandidates)
    {
        var causes = agent.ServerProblems;
        if (usableCandidates == 0)
        {
            causes.Add("the other end names no address that can be reached: it needs a STUN server");
        }

        if (causes.Count == 0)
        {
            var hasRelay = local.Candidates.Any(candidate => candidate.Kind == CandidateKind.Relayed);
            causes.Add(hasRelay
                ? "not even through TURN"
                : "a firewall or a NAT is in the way, and no TURN server over UDP is set");
        }

        return $"no UDP path has answered within {pathTimeout.TotalSeconds} s: {string.Join("; ", causes)}";
    }

    private void Fail(IOException failure)
    {
        // A caller that has given up looks at neither task.
        if (described.TrySetException(failure)) _ = described.Task.Exception;
        if (opened.TrySetException(failure)) _ = opened.Task.Exception;
    }
}
