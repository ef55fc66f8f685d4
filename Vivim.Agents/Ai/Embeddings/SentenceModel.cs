using System.Numerics.Tensors;
using Microsoft.ML.OnnxRuntime;

namespace Vivim.Agents.Ai.Embeddings;

/// <summary>A sentence model on ONNX Runtime. It computes on the calling thread alone.</summary>
internal sealed class SentenceModel : IDisposable
{
    private const string Ids = "input_ids";
    private const string Mask = "attention_mask";

    private readonly InferenceSession session;
    private readonly bool poolsByFirstToken;

    public SentenceModel(EmbeddingModelFiles files)
    {
        poolsByFirstToken = files.PoolsByFirstToken;
        OrtEnv.Instance().DisableTelemetryEvents();

        // An arena would keep the memory of the longest text for good.
        using var options = new SessionOptions
        {
            IntraOpNumThreads = 1,
            InterOpNumThreads = 1,
            EnableCpuMemArena = false,
            EnableMemoryPattern = false,
            LogSeverityLevel = OrtLoggingLevel.ORT_LOGGING_LEVEL_FATAL,
        };
        session = new InferenceSession(files.Model, options);
    }

    /// <summary>Returns the unit vector of one window of tokens, with their start and end.</summary>
    public float[] Embed(long[] tokens)
    {
        long[] shape = [1, tokens.Length];
        using var ids = OrtValue.CreateTensorValueFromMemory(tokens, shape);
        using var ones = OrtValue.CreateTensorValueFromMemory(Enumerable.Repeat(1L, tokens.Length).ToArray(), shape);
        using var zeros = OrtValue.CreateTensorValueFromMemory(new long[tokens.Length], shape);
        var inputs = session.InputNames.Select(name => name switch
        {
            Ids => ids,
            Mask => ones,
            _ => zeros,
        });

        using var run = new RunOptions();
        using var outputs = session.Run(run, session.InputNames, [.. inputs], [session.OutputNames[0]]);
        return Pool(outputs[0].GetTensorDataAsSpan<float>(), (int)outputs[0].GetTensorTypeAndShape().Shape[^1]);
    }

    public void Dispose() => session.Dispose();

    /// <param name="rows">A vector for each token, or a single one if the model pools by itself.</param>
    private float[] Pool(ReadOnlySpan<float> rows, int size)
    {
        var sum = rows[..size].ToArray();
        for (var start = size; !poolsByFirstToken && start < rows.Length; start += size)
        {
            TensorPrimitives.Add(sum, rows.Slice(start, size), sum);
        }

        return EmbeddedText.Normalize(sum);
    }
}
