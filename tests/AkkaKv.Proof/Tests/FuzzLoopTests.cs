using System.Text;
using AkkaKv.Proof.Fuzz;

namespace AkkaKv.Proof.Tests;

/// <summary>Tests that the fuzzer finds deliberately planted defects and shrinks the failing inputs.</summary>
public sealed class FuzzLoopTests
{
    [Fact]
    public void An_exception_is_found_and_its_input_is_made_small()
    {
        (long count, FuzzFinding? finding) = Run(new PlantedDefectTarget(input =>
        {
            if (input.Contains((byte)'!'))
            {
                throw new InvalidOperationException("planted");
            }
        }));

        Assert.InRange(count, 1, 10_000);
        Assert.Equal("!", Encoding.Latin1.GetString(finding!.Input));
        Assert.Contains("planted", finding.What);
    }

    [Fact]
    public void An_input_that_takes_too_much_memory_is_found()
    {
        (_, FuzzFinding? finding) = Run(new PlantedDefectTarget(input =>
        {
            if (input.Contains((byte)'!'))
            {
                GC.KeepAlive(GC.AllocateUninitializedArray<byte>((int)FuzzLoop.AllocatedMax));
            }
        }));

        Assert.Contains("allocate", finding!.What);
    }

    [Fact]
    public void The_same_seed_gives_the_same_inputs()
    {
        using var target = new PlantedDefectTarget(_ => { });
        var one = new FuzzInputs(target, 7);
        var other = new FuzzInputs(target, 7);
        for (int i = 0; i < 1_000; i++)
        {
            Assert.Equal(one.Next(), other.Next());
        }
    }

    [Fact]
    public void The_last_input_of_a_dead_process_can_be_read()
    {
        string file = Path.GetTempFileName();
        using (var current = new CurrentFuzzInputFile(file))
        {
            current.Announce([1, 2, 3]);
            current.Announce([4, 5]);
        }

        (long number, byte[] input) = CurrentFuzzInputFile.Read(file);
        File.Delete(file);

        Assert.Equal(2, number);
        Assert.Equal([4, 5], input);
    }

    private static (long Count, FuzzFinding? Finding) Run(IFuzzTarget target) => FuzzLoop.Run(target, new FuzzInputs(target, 1), count => count == 10_000);

    private sealed class PlantedDefectTarget(Action<byte[]> run) : IFuzzTarget
    {
        public string Name => "planted";

        public IReadOnlyList<string> Words => ["!", "word"];

        public byte[] Generate(Random random) => Encoding.Latin1.GetBytes(new string((char)random.Next('a', 'z'), random.Next(1, 50)));

        public void Run(byte[] input) => run(input);

        public void Dispose()
        {
        }
    }
}
