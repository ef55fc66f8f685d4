using System.Collections.Concurrent;
using System.Data.Common;
using System.Text;
using Google.Protobuf;
using Vivim.Actors.Workers;
using Vivim.Agents.Ai.Stores;
using Vivim.Agents.Forms.V1;
using Vivim.Extensions;
using Vivim.Protocol;
using Vivim.Protocol.Errors;

namespace Vivim.Agents.Ai.Workers;

/// <summary>The registry of live jobs, and their codec on both ends of a worker's call. Thread-safe.</summary>
/// <param name="workers">They start after this object is created.</param>
internal sealed class LiveJobs(Func<NodeWorkers> workers) : IAiWorkers
{
    private readonly ConcurrentDictionary<string, Handler> handlers = new(StringComparer.Ordinal);

    private delegate Task<IMessage> Handler(
        ReadOnlyMemory<byte> request, Func<string, Task> onText, CancellationToken cancellation);

    public ILiveJob<TRequest, TAnswer> Define<TRequest, TAnswer>(
        AiWorkerType type, string name, Func<TRequest, Func<string, Task>, CancellationToken, Task<TAnswer>> serve)
        where TRequest : IMessage<TRequest>, new()
        where TAnswer : IMessage<TAnswer>, new()
    {
        handlers[name] = async (request, onText, cancellation) => await serve(Parse<TRequest>(request), onText, cancellation);
        return new LiveJob<TRequest, TAnswer>(workers, KebabCase.Of($"{type}"), name);
    }

    /// <inheritdoc cref="ServiceWorker.Serve"/>
    public async Task<ReadOnlyMemory<byte>> Serve(
        WorkerCall call, Action<ReadOnlyMemory<byte>> emit, CancellationToken cancellation)
    {
        var outcome = new JobOutcome();
        try
        {
            outcome.Answer = (await handlers[call.Job](call.Request, EmitText, cancellation)).ToByteString();
        }
        catch (CallRefusedException refusal)
        {
            outcome.Refusal = refusal.ToStored();
        }
        catch (DbException)
        {
            outcome.Refusal = ErrorReason.DatabaseUnavailable.Because().ToStored();
        }

        return outcome.ToByteArray();

        Task EmitText(string text)
        {
            emit(Encoding.UTF8.GetBytes(text));
            return Task.CompletedTask;
        }
    }

    private static T Parse<T>(ReadOnlyMemory<byte> bytes)
        where T : IMessage<T>, new()
    {
        var message = new T();
        message.MergeFrom(bytes.Span);
        return message;
    }

    private sealed class LiveJob<TRequest, TAnswer>(Func<NodeWorkers> workers, string type, string name)
        : ILiveJob<TRequest, TAnswer>
        where TRequest : IMessage<TRequest>
        where TAnswer : IMessage<TAnswer>, new()
    {
        public async Task<TAnswer> Run(TRequest request, Func<string, Task>? onText, CancellationToken cancellation)
        {
            try
            {
                var outcome = Parse<JobOutcome>(await workers().Call(
                    new CallWorker(type, name, request.ToByteArray()),
                    onText is null ? null : output => onText(Encoding.UTF8.GetString(output.Span)),
                    cancellation));
                return outcome.Refusal is { } refusal ? throw refusal.ToException() : Parse<TAnswer>(outcome.Answer.Memory);
            }
            catch (WorkerRequestException e)
            {
                var reason = e.Failure switch
                {
                    RequestFailure.Absent => ErrorReason.WorkerAway,
                    RequestFailure.Failed => ErrorReason.Internal,
                    _ => ErrorReason.NotAnswered,
                };
                throw reason.Because(e.Message);
            }
        }
    }
}
